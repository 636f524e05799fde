package dev.pinfold.acceptance.installed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archive, unpacked somewhere and called by a link.
@Tag("packages")
class ArchiveTest {

  private static final String CID = "bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi";

  @TempDir Path directory;

  @Test
  void itBringsItsOwnJavaAndKeepsPins() throws Exception {
    Path archive = Made.matching("pinfold-[0-9]*-linux-*.tar.gz");
    Made.run(new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", directory.toString()));
    Path home;
    try (Stream<Path> unpacked = Files.list(directory)) {
      home = unpacked.findFirst().orElseThrow();
    }
    Path command =
        Files.createSymbolicLink(directory.resolve("pinfold"), home.resolve("bin/pinfold"));
    try (Stream<Path> libraries = Files.list(home.resolve("lib/native"))) {
      assertEquals(
          1, libraries.filter(file -> file.toString().contains("rocksdb")).count(), "one system");
    }

    assertTrue(serve(command, "pin", "add", "--wait", CID).contains("pinned"));
    assertTrue(serve(command, "pin", "ls").contains(CID));
  }

  @Test
  void theChecksumsCoverEveryFile() throws Exception {
    String checked =
        Made.run(
            new ProcessBuilder("sha256sum", "--check", "SHA256SUMS")
                .directory(Made.PACKAGES.toFile()));
    try (Stream<Path> files = Files.list(Made.PACKAGES)) {
      assertEquals(files.count() - 1, checked.lines().count(), checked);
    }
  }

  /// Runs a command while a server runs, which is to end with success.
  private String serve(Path command, String... arguments) throws IOException, InterruptedException {
    ProcessBuilder program =
        program(
            command,
            "serve",
            "--json",
            "--instant-peers=1",
            "--data=data",
            "--cluster-listen=127.0.0.1:0",
            "--pinning-listen=127.0.0.1:0",
            "--admin-listen=127.0.0.1:0");
    Process server = program.redirectError(directory.resolve("log").toFile()).start();
    try {
      String ready = server.inputReader().readLine();
      assertNotNull(ready, () -> read(directory.resolve("log")));
      ProcessBuilder asked = program(command, arguments);
      asked.command().add("--host=" + new JsonMapper().readTree(ready).path("cluster").asText());
      String answer = Made.run(asked);
      server.destroy();
      assertEquals(0, server.waitFor());
      return answer;
    } finally {
      server.destroyForcibly();
    }
  }

  /// With nothing of this build's Java in its environment.
  private ProcessBuilder program(Path command, String... arguments) {
    ProcessBuilder program = new ProcessBuilder(command.toString());
    program.command().addAll(List.of(arguments));
    program.environment().clear();
    program.environment().put("PATH", "/usr/bin:/bin");
    return program.directory(directory.toFile());
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
