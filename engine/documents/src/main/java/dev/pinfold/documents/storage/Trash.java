package dev.pinfold.documents.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.Env;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/// Deletes files gradually. On a file system that discards freed blocks (TRIM), deleting a log at
/// once stalls all syncs for 0.1 to 0.2 s.
///
/// A file that has another hard link, as in a checkpoint, is only unlinked.
final class Trash {

  private static final String SUFFIX = ".trash";

  private static final long PIECE_BYTES = 1 << 20;
  private static final long BYTES_A_SECOND = 256L << 20;

  /// With more trash than this, and than this part of the tables, RocksDB deletes at once.
  private static final double BYTES_MAX = 1 << 30;

  private static final double SHARE_MAX = 0.1;

  private Trash() {}

  /// Makes RocksDB delete files gradually on a background thread. It first renames them to
  /// `*.trash`; files that remain at shutdown are deleted after a restart.
  static SstFileManager ofRocks() {
    try {
      return new SstFileManager(Env.getDefault(), null, BYTES_A_SECOND, SHARE_MAX, PIECE_BYTES);
    } catch (RocksDBException e) {
      throw StorageFailure.of(e, "prepare the deletion of files");
    }
  }

  /// Fits the bound of trash to the size of the tables: RocksDB knows it as their share only.
  static void bound(SstFileManager files) {
    files.setMaxTrashDBRatio(Math.max(SHARE_MAX, BYTES_MAX / Math.max(1, files.getTotalSize())));
  }

  /// Deletes a file that nobody reads, if it is there.
  static void delete(Path file) throws IOException {
    try {
      if (hasOneLink(file)) {
        shrink(file);
      }
      Files.delete(file);
    } catch (NoSuchFileException _) {
      // Somebody else has deleted it.
    }
  }

  private static boolean hasOneLink(Path file) throws IOException {
    return file.getFileSystem().supportedFileAttributeViews().contains("unix")
        && Files.getAttribute(file, "unix:nlink").equals(1);
  }

  private static void shrink(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (long size = channel.size() - PIECE_BYTES; size > 0; size -= PIECE_BYTES) {
        channel.truncate(size);
        channel.force(true);
        LockSupport.parkNanos(1_000_000_000 * PIECE_BYTES / BYTES_A_SECOND);
      }
    }
  }

  /// Deletes at once what RocksDB has left in a directory, if that is there.
  static void empty(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
        for (Path file : left) {
          Files.deleteIfExists(file);
        }
      }
    }
  }
}
