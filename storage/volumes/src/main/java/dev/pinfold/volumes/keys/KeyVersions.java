package dev.pinfold.volumes.keys;

import dev.pinfold.base.Disk;
import dev.pinfold.volumes.spec.KeySource;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The directory `FILE.versions`, which has every key of a rotated key file, as `1`, `2` and so on.
///
/// No version is ever deleted, because a restored dataset or a lagging replica may need it. New
/// files get the key file's owner, so that a rotation by root does not lock a server out.
final class KeyVersions {

  private static final int VERSIONS_MAX = 10_000;

  private final Path file;
  private final Path directory;

  KeyVersions(Path keyFile) throws IOException {
    this.file = keyFile.toRealPath();
    this.directory = file.resolveSibling(file.getFileName() + ".versions");
  }

  /// Returns the versions, newest first.
  List<KeySource.InFile> list() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(one -> number(one) > 0)
          .sorted((a, b) -> Integer.compare(number(b), number(a)))
          .map(KeySource.InFile::new)
          .toList();
    }
  }

  private static int number(Path version) {
    String name = String.valueOf(version.getFileName());
    return name.matches("\\d{1,8}") ? Integer.parseInt(name) : 0;
  }

  /// Creates the directory, and excludes other writers until the returned channel is closed.
  FileChannel lock() throws IOException {
    if (Set.of("tmpfs", "ramfs").contains(Files.getFileStore(file).type())) {
      throw new IOException("the key file is in memory, so a new key would be lost at a reboot");
    }
    Disk.makeDirectory(directory);
    copyOwner(directory);
    Path lock = directory.resolve("lock");
    FileChannel channel =
        FileChannel.open(
            lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    try {
      copyOwner(lock);
      if (channel.tryLock() == null) {
        throw new IOException("another process is rotating this key");
      }
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /// Durably stores a key as the newest version.
  void add(KeyBytes key) throws IOException {
    List<KeySource.InFile> all = list();
    if (all.size() >= VERSIONS_MAX) {
      throw new IOException(directory + " has " + VERSIONS_MAX + " keys; archive the oldest ones");
    }
    int next = all.isEmpty() ? 1 : number(all.getFirst().file()) + 1;
    write(directory.resolve(Integer.toString(next)), key);
  }

  /// Replaces the key file's content atomically and durably.
  void activate(KeyBytes key) throws IOException {
    write(file, key);
  }

  private void write(Path target, KeyBytes key) throws IOException {
    Path partial = directory.resolve("partial");
    Files.deleteIfExists(partial);
    Disk.createPrivate(partial);
    byte[] digits = Keys.hex(key.bytes());
    try {
      Files.write(partial, digits, LinkOption.NOFOLLOW_LINKS);
    } finally {
      Arrays.fill(digits, (byte) 0);
    }
    copyOwner(partial);
    Disk.sync(partial);
    Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
    Disk.sync(target.resolveSibling("."));
  }

  private void copyOwner(Path path) throws IOException {
    Files.setAttribute(path, "posix:owner", Files.getOwner(file), LinkOption.NOFOLLOW_LINKS);
  }
}
