package dev.pinfold.pins.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/// A pin store in format 4, which release 1.0.0 wrote with the commands of [StoreFormatTest]. Pin
/// `i` of 12 has had the first `1 + i % 6` commands of its life. Never regenerate it.
final class OldFormat {

  private OldFormat() {}

  static void unzip(Path directory) throws IOException {
    Files.createDirectories(directory);
    try (ZipInputStream zip =
        new ZipInputStream(OldFormat.class.getResourceAsStream("format-4.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Files.copy(zip, directory.resolve(entry.getName()));
      }
    }
  }
}
