package dev.pinfold.documents.storage;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Writes records in ascending order to SST files in the format of a table's last level, for
/// [Store#ingest].
///
/// Used by one thread; holds native memory until closed.
public final class TableWriter implements AutoCloseable {

  /// Compressed, about as much as a file of a compaction has.
  private static final long FILE_BYTES = 256L << 20;

  private final Path stem;
  private final Options options;
  private final EnvOptions environment = new EnvOptions();
  private final List<Path> files = new ArrayList<>();
  private @Nullable SstFileWriter file;
  private long bytes;

  /// @param stem what the names of the files begin with
  TableWriter(Path stem, Options options) {
    this.stem = stem;
    this.options = options;
  }

  /// Adds a record behind all before it.
  public void put(byte[] key, byte[] value) {
    try {
      SstFileWriter open = file;
      if (open == null) {
        files.add(Path.of(stem + "-" + files.size() + ".sst"));
        open = new SstFileWriter(environment, options);
        file = open;
        open.open(files.getLast().toString());
      }
      open.put(key, value);
    } catch (RocksDBException e) {
      throw StorageFailure.of(e, "write " + files.getLast());
    }
    bytes += key.length + value.length;
    if (bytes >= FILE_BYTES) {
      endFile();
    }
  }

  private void endFile() {
    try (SstFileWriter open = file) {
      file = null;
      bytes = 0;
      if (open != null) {
        open.finish();
      }
    } catch (RocksDBException e) {
      throw StorageFailure.of(e, "write " + files.getLast());
    }
  }

  /// Ends the last file.
  ///
  /// @return all files, which are durable
  public List<Path> finish() {
    endFile();
    return List.copyOf(files);
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
    environment.close();
    options.close();
  }
}
