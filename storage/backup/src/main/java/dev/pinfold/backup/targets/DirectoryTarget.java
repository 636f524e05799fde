package dev.pinfold.backup.targets;

import dev.pinfold.base.Disk;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores objects as files in a directory, such as on another disk or a network share. The file
/// system must support hard links.
///
/// The directory is created if necessary, but its parent never is. An unmounted share therefore
/// causes an error instead of looking like an empty archive.
public final class DirectoryTarget implements Target {

  /// The folder in which files are written before they get their final names.
  private static final String INCOMING = "incoming";

  /// An incoming file older than this was left by a killed process.
  private static final Duration ABANDONED = Duration.ofHours(1);

  private final Path root;

  public DirectoryTarget(Path root) {
    this.root = root.toAbsolutePath().normalize();
  }

  @Override
  public void put(String name, byte[] bytes) throws IOException {
    put(name, bytes, bytes.length);
  }

  @Override
  public void put(String name, byte[] buffer, int length) throws IOException {
    write(name, buffer, length, true);
  }

  @Override
  public boolean putIfAbsent(String name, byte[] bytes) throws IOException {
    return write(name, bytes, bytes.length, false);
  }

  private boolean write(String name, byte[] bytes, int length, boolean replace) throws IOException {
    Path file = root.resolve(name);
    Path folder = Objects.requireNonNull(file.getParent());
    Path incoming = root.resolve(INCOMING).resolve(UUID.randomUUID().toString());
    requireParent();
    Disk.makeDirectory(root);
    Disk.makeDirectory(root.resolve(INCOMING));
    for (int depth = root.getNameCount() + 1; depth <= folder.getNameCount(); depth++) {
      Disk.makeDirectory(root.resolve(folder.subpath(root.getNameCount(), depth)));
    }
    try {
      try (FileOutputStream out = new FileOutputStream(Disk.createPrivate(incoming).toFile())) {
        out.write(bytes, 0, length);
        out.getFD().sync();
      }
      if (replace) {
        Files.move(incoming, file, StandardCopyOption.ATOMIC_MOVE);
      } else {
        Files.createLink(file, incoming);
      }
      Disk.sync(folder);
      return true;
    } catch (FileAlreadyExistsException _) {
      return false;
    } finally {
      Files.deleteIfExists(incoming);
    }
  }

  private void requireParent() throws IOException {
    Path parent = root.getParent();
    if (parent != null && Files.notExists(parent)) {
      throw new IOException("directory " + parent + " does not exist: mount or create it");
    }
  }

  @Override
  public byte @Nullable [] get(String name) throws IOException {
    Path file = root.resolve(name);
    try {
      if (Files.size(file) > BYTES_MAX) {
        throw new IOException(name + " is too large to be a backup object");
      }
      return Files.readAllBytes(file);
    } catch (NoSuchFileException _) {
      requireParent();
      return null;
    }
  }

  @Override
  public byte @Nullable [] get(String name, int offset, int length) throws IOException {
    try (SeekableByteChannel file = Files.newByteChannel(root.resolve(name))) {
      return Channels.newInputStream(file.position(offset)).readNBytes(length);
    } catch (NoSuchFileException _) {
      requireParent();
      return null;
    }
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    try (Stream<Path> files = Files.list(root.resolve(folder))) {
      files.forEach(file -> sizes.put(folder + "/" + file.getFileName(), file.toFile().length()));
    } catch (NoSuchFileException _) {
      requireParent();
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
    return sizes;
  }

  @Override
  public void delete(List<String> names) throws IOException {
    for (String name : names) {
      Files.deleteIfExists(root.resolve(name));
    }
    long before = System.currentTimeMillis() - ABANDONED.toMillis();
    for (String name : list(INCOMING).keySet()) {
      if (root.resolve(name).toFile().lastModified() < before) {
        Files.deleteIfExists(root.resolve(name));
      }
    }
  }

  @Override
  public String location() {
    return root.toString();
  }

  @Override
  public void close() {}
}
