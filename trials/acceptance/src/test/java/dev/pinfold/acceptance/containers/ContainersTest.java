package dev.pinfold.acceptance.containers;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.LoopbackNamespace;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Systems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Builds the images from the packages, and runs them alone, from the Compose files and from the
/// Helm chart.
@Tag("packages")
@Tag("alone")
class ContainersTest {
  @TempDir static Path images;

  @BeforeAll
  static void buildImages() throws Exception {
    assumeTrue(
        "root".equals(System.getProperty("user.name"))
            && Files.isExecutable(Path.of("/usr/bin/dpkg")),
        "This test needs root on Debian or Ubuntu.");
    // The scenarios have no network with which to install these.
    Systems.lockedPrograms("kubernetes");
    Network.shell(
        "cd \"$1\"; unshare --net --mount bash \"$2/trials/acceptance/src/test/sh/build-images.sh\" \"$2\" \"$3\" \"$4\"",
        images,
        Folders.repository(),
        Systems.lockedPrograms("containers"),
        Kubo.program());
  }

  private static void run(Class<?> scenario) throws Exception {
    LoopbackNamespace.run(
        scenario, Files.createDirectory(images.resolve(scenario.getSimpleName())));
  }

  @Test
  void serverImage_readOnlyRoot_publishesPinsetsAndRunsDuckDb() throws Exception {
    run(ImageScenario.class);
  }

  @Test
  void compose_oneServerOrThreeMembers_pinsAndServesContent() throws Exception {
    run(ComposeScenario.class);
  }

  @Test
  void chart_restrictedNamespace_servesContentAndRollsWithoutFailedWrites() throws Exception {
    run(ChartScenario.class);
  }
}
