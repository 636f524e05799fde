package dev.pinfold.shards;

import dev.pinfold.base.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Where the copies of a node lie, each in a directory of its own. For one thread.
public interface Volumes {
  /// The directory of a copy, which is made if it is not there.
  ///
  /// @param tier the kind of storage that it is to lie on
  Path open(String name, String tier) throws IOException;

  /// The names of all copies that are there.
  List<String> names() throws IOException;

  /// Deletes a copy with all its files.
  void delete(String name) throws IOException;

  /// Directories within one, whatever their tiers.
  static Volumes in(Path directory) {
    return new Volumes() {
      @Override
      public Path open(String name, String tier) throws IOException {
        Disk.makeDirectory(directory);
        Disk.makeDirectory(directory.resolve(name));
        return directory.resolve(name);
      }

      @Override
      public List<String> names() throws IOException {
        Disk.makeDirectory(directory);
        try (Stream<Path> found = Files.list(directory)) {
          return found.map(path -> path.getFileName().toString()).toList();
        }
      }

      @Override
      public void delete(String name) throws IOException {
        Disk.deleteTree(directory.resolve(name));
      }
    };
  }
}
