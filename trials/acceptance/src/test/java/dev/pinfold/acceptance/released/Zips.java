package dev.pinfold.acceptance.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// Packs and unpacks fixtures.
public final class Zips {

  private Zips() {}

  /// Adds the files of a directory under a prefix.
  static void add(Path directory, String prefix, ZipOutputStream out) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path each : files.filter(Files::isRegularFile).sorted().toList()) {
        out.putNextEntry(new ZipEntry(prefix + directory.relativize(each)));
        Files.copy(each, out);
        out.closeEntry();
      }
    }
  }

  static void pack(Path directory, Path file) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
      add(directory, "", out);
    }
  }

  /// Unpacks a resource of this package, and returns the directory.
  public static Path unpack(String resource, Path directory) throws IOException {
    try (ZipInputStream files = new ZipInputStream(Resources.open(resource))) {
      for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
        Path target = directory.resolve(file.getName());
        Files.createDirectories(target.getParent());
        Files.copy(files, target);
      }
    }
    return directory;
  }
}
