package dev.pinfold.pins.health;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Temporary storage for numbered pages. The first 4 MiB are on the heap. The other pages are in a
/// file that is never synced, and that disappears with the process. Not thread-safe.
final class PageFile implements AutoCloseable {

  static final int PAGE_BYTES = 16 << 10;
  private static final int HEAP_PAGES = 256;

  /// The disk space that the file leaves to the database.
  private static final long RESERVE_BYTES = 1L << 30;

  private final Path directory;
  private final List<byte[]> heap = new ArrayList<>();

  /// Not a channel, because the interruption of one reader would close it for all.
  private @Nullable RandomAccessFile file;

  /// The pages below this number are known to fit on the disk.
  private int pagesAllowed;

  PageFile(Path directory) {
    this.directory = directory;
  }

  /// Reads the first `length` bytes of a page.
  void read(int page, byte[] into, int length) {
    if (page < HEAP_PAGES) {
      System.arraycopy(onHeap(page), 0, into, 0, length);
      return;
    }
    try {
      seek(page, 0).readFully(into, 0, length);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a temporary file in " + directory, e);
    }
  }

  /// Writes a range of `bytes` to the same range of a page.
  void write(int page, byte[] bytes, int from, int to) {
    if (page < HEAP_PAGES) {
      System.arraycopy(bytes, from, onHeap(page), from, to - from);
      return;
    }
    try {
      seek(page, from).write(bytes, from, to - from);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot write a temporary file in " + directory + ": " + e.getMessage(), e);
    }
  }

  private byte[] onHeap(int page) {
    while (heap.size() <= page) {
      heap.add(new byte[PAGE_BYTES]);
    }
    return heap.get(page);
  }

  private RandomAccessFile seek(int page, int offset) throws IOException {
    RandomAccessFile open = file;
    if (open == null) {
      Path path = Files.createTempFile(Files.createDirectories(directory), "pin-health", null);
      try {
        open = new RandomAccessFile(path.toFile(), "rw");
        file = open;
      } finally {
        Files.delete(path);
      }
    }
    if (page >= pagesAllowed) {
      if (Files.getFileStore(directory).getUsableSpace() < RESERVE_BYTES) {
        throw new IOException("less than 1 GiB of disk space is free");
      }
      pagesAllowed = page + HEAP_PAGES;
    }
    open.seek((long) (page - HEAP_PAGES) * PAGE_BYTES + offset);
    return open;
  }

  @Override
  public void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot close a temporary file in " + directory, e);
    }
  }
}
