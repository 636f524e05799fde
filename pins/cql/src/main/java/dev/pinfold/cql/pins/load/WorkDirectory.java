package dev.pinfold.cql.pins.load;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.sort.ExternalSorter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/// The locked directory of a load, with its sorters. Not thread-safe.
final class WorkDirectory implements AutoCloseable {

  /// The memory of a sorter. At most three receive records at the same time.
  private static final long RUN_BYTES = Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32);

  private final Path path;
  private final FileChannel lock;
  private final Map<String, ExternalSorter> sorters = new HashMap<>();

  /// @throws ProblemException `directory_in_use`
  WorkDirectory(Path path) throws IOException {
    this.path = path;
    Files.createDirectories(path.toAbsolutePath().resolveSibling("."));
    Disk.makeDirectory(path);
    this.lock =
        FileChannel.open(path.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (!Disk.tryLock(lock)) {
      lock.close();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.DIRECTORY_IN_USE,
              "another bulk load is using " + path + "; wait for it or stop it"));
    }
  }

  Path path() {
    return path;
  }

  /// Returns a sorter with the records that `state` lists as durable, and those added since.
  ExternalSorter sorter(String name, LoadState state) {
    return sorters.computeIfAbsent(
        name,
        _ ->
            new ExternalSorter(
                path.resolve(name), state.sorters.getOrDefault(name, 0L), RUN_BYTES));
  }

  /// Saves the state, together with the current records of some sorters.
  void save(LoadState state, String... synced) throws IOException {
    for (String name : synced) {
      state.sorters.put(name, sorter(name, state).sync());
    }
    state.save(path);
  }

  /// Deletes a sorter that the saved stage no longer reads.
  void drop(String name, LoadState state) {
    sorter(name, state).delete();
    sorters.remove(name);
  }

  /// Deletes the directory.
  void delete() throws IOException {
    closeSorters();
    Disk.deleteTree(path);
  }

  private void closeSorters() {
    sorters.values().forEach(ExternalSorter::close);
    sorters.clear();
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      closeSorters();
    }
  }
}
