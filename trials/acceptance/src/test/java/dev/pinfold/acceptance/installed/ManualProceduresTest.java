package dev.pinfold.acceptance.installed;

import dev.pinfold.acceptance.fixtures.LoopbackNamespace;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.systems.Kubo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's procedures in sequence, with the commands from its pages, on Debian hosts that
/// start with the package of the last release.
@Tag("packages")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@EnabledIf("dev.pinfold.acceptance.installed.Machine#isPossible")
class ManualProceduresTest {
  @TempDir Path directory;

  /// The namespace has no network from which to install these.
  @BeforeAll
  static void providePrograms() throws Exception {
    Kubo.program();
    ReleasedBuild.R_9653F685.packages();
  }

  @Test
  void singleServer_installUpgradeReturnAndRestore_keepsAllPins() throws Exception {
    LoopbackNamespace.run(ServerProcedures.class, directory);
  }

  @Test
  void cluster_upgradeReturnReplaceAndRestore_keepsAllPinsAndDocuments() throws Exception {
    LoopbackNamespace.run(ClusterProcedures.class, directory, Duration.ofHours(1));
  }
}
