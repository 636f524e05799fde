package dev.pinfold.documents.storage;

import dev.pinfold.base.sort.ExternalSorter;
import dev.pinfold.documents.storage.DocumentLayout.Put;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;

/// An [ExternalSorter] for the records of a database.
public final class Sorter implements AutoCloseable {

  private final ExternalSorter sorter;

  /// Starts a sort, or resumes one from its last sync.
  ///
  /// @param kept the value that [#sync] returned; 0 for a new sort
  /// @param runBytesMin the memory for the first runs, in bytes
  public Sorter(Path path, long kept, long runBytesMin) {
    this.sorter = new ExternalSorter(path, kept, runBytesMin);
  }

  /// Adds records, which must not be changed afterwards.
  public void add(List<Put> records) {
    sorter.add(records);
  }

  /// Makes the added records durable, and returns the value with which a later sorter resumes.
  public long sync() {
    return sorter.sync();
  }

  /// Visits keys and values in key order. No records may be added afterwards.
  public void merge(BiConsumer<byte[], byte[]> visitor) {
    for (ExternalSorter.Cursor cursor = sorter.sorted(); cursor.next(); ) {
      visitor.accept(cursor.key(), cursor.value());
    }
  }

  /// Closes the sorter and deletes its file.
  public void delete() {
    sorter.delete();
  }

  @Override
  public void close() {
    sorter.close();
  }
}
