package dev.pinfold.node;

import dev.pinfold.base.TemporaryFiles;
import dev.pinfold.node.lifecycle.Closing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory `DATA/tmp`, in which a server keeps its temporary files.
final class TemporaryDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryDirectory.class);

  private TemporaryDirectory() {}

  /// Uses the directory, unless the operator has set `java.io.tmpdir` to a writable one.
  static void use(Path data, Closing closing) {
    if (ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .anyMatch(option -> option.startsWith("-Djava.io.tmpdir="))) {
      Path configured = Path.of(System.getProperty("java.io.tmpdir"));
      if (Files.isWritable(configured)) {
        return;
      }
      LOG.warn("java.io.tmpdir {} is not writable; using {}", configured, in(data));
    }
    closing.add("temporary files", TemporaryFiles.use(in(data)));
  }

  /// Deletes the files of earlier processes. Call this once the data directory is mounted.
  static void clean(Path data) {
    try {
      TemporaryFiles.removeStale(in(data));
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("cannot remove stale temporary files from {}", in(data), e);
    }
  }

  private static Path in(Path data) {
    return data.resolve("tmp");
  }
}
