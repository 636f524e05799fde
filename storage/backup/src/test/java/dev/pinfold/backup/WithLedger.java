package dev.pinfold.backup;

import dev.pinfold.backup.targets.DirectoryTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Tests of a database whose backup is a directory.
abstract class WithLedger {

  @TempDir Path directory;

  Path root;
  FailingTarget target;
  Ledger ledger;

  @BeforeEach
  void make() {
    root = directory.resolve("archive");
    target = new FailingTarget(new DirectoryTarget(root));
    ledger = new Ledger(directory, target, null);
  }

  @AfterEach
  void end() {
    ledger.close();
  }

  Timeline timeline() {
    return ledger.archive.timeline();
  }

  /// Writes so many pieces, and returns the last moment.
  Instant pieces(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      ledger.write(1);
      ledger.archiver.step();
    }
    return ledger.history.lastKey();
  }

  void flip(String name) throws IOException {
    byte[] bytes = Files.readAllBytes(root.resolve(name));
    bytes[bytes.length / 2] ^= 1;
    Files.write(root.resolve(name), bytes);
  }
}
