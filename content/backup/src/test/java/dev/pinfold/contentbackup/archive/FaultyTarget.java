package dev.pinfold.contentbackup.archive;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.backup.targets.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A directory whose writes and deletions can fail, before or after they take effect.
final class FaultyTarget implements Target {
  private final Target directory;

  /// The number of fault points that are still passed. Each change has two.
  int pointsLeft = Integer.MAX_VALUE;

  boolean full;
  Consumer<String> afterPut = _ -> {};

  FaultyTarget(Path root) {
    this.directory = new DirectoryTarget(root);
  }

  private void point(boolean needsSpace) throws IOException {
    if (pointsLeft-- <= 0 || (full && needsSpace)) {
      throw new IOException("injected failure");
    }
  }

  @Override
  public void put(String name, byte[] bytes) throws IOException {
    point(true);
    directory.put(name, bytes);
    afterPut.accept(name);
    point(true);
  }

  @Override
  public boolean putIfAbsent(String name, byte[] bytes) throws IOException {
    point(true);
    boolean stored = directory.putIfAbsent(name, bytes);
    point(true);
    return stored;
  }

  @Override
  public void delete(List<String> names) throws IOException {
    point(false);
    directory.delete(names);
    point(false);
  }

  @Override
  public byte @Nullable [] get(String name) throws IOException {
    return directory.get(name);
  }

  @Override
  public byte @Nullable [] get(String name, int offset, int length) throws IOException {
    return directory.get(name, offset, length);
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    return directory.list(folder);
  }

  @Override
  public String location() {
    return directory.location();
  }

  @Override
  public void close() {
    directory.close();
  }
}
