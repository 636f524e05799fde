package dev.pinfold.agent.space;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/// Measures file systems. This is the agent's only access to the daemon's disk.
public final class FileSystems {
  private static final Logger LOG = System.getLogger(FileSystems.class.getName());

  /// The size of a file system.
  ///
  /// @param totalInodes 0 if the number is unknown or unlimited
  public record Usage(long totalBytes, long freeBytes, long totalInodes, long freeInodes) {}

  private FileSystems() {}

  /// Measures the file system that contains a directory.
  static Usage read(Path directory) throws IOException, InterruptedException {
    FileStore store = Files.getFileStore(directory);
    String counts = inodes(directory);
    String[] inodes = (counts.matches("\\d{1,12} \\d{1,12}") ? counts : "0 0").split(" ", -1);
    return new Usage(
        store.getTotalSpace(),
        store.getUsableSpace(),
        Long.parseLong(inodes[0]),
        Long.parseLong(inodes[1]));
  }

  /// Java has no API for inodes, so this runs the `stat` of GNU or BusyBox.
  private static String inodes(Path directory) throws InterruptedException {
    try {
      Process stat =
          new ProcessBuilder("stat", "-f", "-c", "%c %d", directory.toAbsolutePath().toString())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      try {
        return stat.waitFor() == 0
            ? new String(stat.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip()
            : "";
      } finally {
        stat.destroy();
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot count inodes", e);
      return "";
    }
  }
}
