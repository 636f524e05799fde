package dev.pinfold.acceptance.api;

import dev.pinfold.acceptance.fixtures.PinningCompliance;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("contracts")
class PinningComplianceTest {

  @TempDir Path directory;

  @Test
  void everyCheckOfTheSuitePasses() throws Exception {
    try (ServerProcess server =
        ServerProcess.start("compliance", directory.resolve("data"), "--instant-peers", "2")) {
      PinningCompliance.require(server);
    }
  }
}
