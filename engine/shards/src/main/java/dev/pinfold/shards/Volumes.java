package dev.pinfold.shards;

import dev.pinfold.base.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The storage for a node's replicas, with one directory per replica.
///
/// Not thread-safe.
public interface Volumes {
  /// Returns the directory of a replica, creating it if necessary.
  ///
  /// @param tier the storage tier to create it on
  Path open(String name, String tier) throws IOException;

  /// Returns the names of all stored replicas.
  List<String> names() throws IOException;

  /// Deletes a replica and all its files.
  void delete(String name) throws IOException;

  /// Returns volumes that are subdirectories of one directory. Tiers are ignored.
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
