package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("daemons")
class AddToReleasedServerTest {

  @TempDir Path directory;

  @Test
  void add_largeFileToAServerWithoutTus_sendsOneForm() throws Exception {
    byte[] content = new byte[9 << 20];
    new SplittableRandom(1).nextBytes(content);
    Path file = Files.write(directory.resolve("large"), content);
    try (Kubo kubo = Kubo.start();
        ServerProcess server =
            ServerProcess.start(
                ReleasedBuild.R_A89AA045,
                "add-released",
                directory.resolve("data"),
                "--set=ipfs.add-api=" + kubo.api())) {
      String output =
          PinfoldCommand.run("add", file.toString(), "--admin=" + server.admin().base())
              .orFail()
              .output();

      assertArrayEquals(content, kubo.pipe(new byte[0], "cat", output.split(" ", 2)[0]));
    }
  }
}
