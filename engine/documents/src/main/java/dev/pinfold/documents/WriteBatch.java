package dev.pinfold.documents;

import dev.pinfold.documents.value.Path;
import java.util.ArrayList;
import java.util.List;

/// The writes of a transaction that reads nothing; see [Database#write].
///
/// Not thread-safe.
public final class WriteBatch {

  /// A write to one document, or to a part of it.
  public sealed interface Write {
    String collection();

    String id();

    default Path path() {
      return Path.ROOT;
    }
  }

  /// See [DatabaseTransaction#put] and [DatabaseTransaction#insert].
  @SuppressWarnings("ArrayRecordComponent") // Writes are not compared.
  public record Put(String collection, String id, byte[] json, boolean insert) implements Write {}

  /// See [DatabaseTransaction#set].
  @SuppressWarnings("ArrayRecordComponent")
  public record SetPart(String collection, String id, Path path, byte[] json) implements Write {}

  /// See [DatabaseTransaction#delete].
  public record Delete(String collection, String id) implements Write {}

  private final List<Write> writes = new ArrayList<>();

  /// Creates an empty batch.
  public WriteBatch() {}

  /// Inserts or replaces a document.
  public WriteBatch put(String collection, String id, byte[] json) {
    return add(new Put(collection, id, json, false));
  }

  /// Inserts a document. The whole batch fails if it exists.
  public WriteBatch insert(String collection, String id, byte[] json) {
    return add(new Put(collection, id, json, true));
  }

  /// Sets a part of a document; see [Collection#set].
  public WriteBatch set(String collection, String id, Path path, byte[] json) {
    return add(new SetPart(collection, id, path, json));
  }

  /// Deletes a document if it exists.
  public WriteBatch delete(String collection, String id) {
    return add(new Delete(collection, id));
  }

  private WriteBatch add(Write write) {
    writes.add(write);
    return this;
  }

  /// Returns the writes in their order.
  public List<Write> writes() {
    return List.copyOf(writes);
  }

  /// Performs the writes within a transaction.
  public void applyTo(DatabaseTransaction transaction) {
    for (Write write : writes) {
      switch (write) {
        case Put put when put.insert() ->
            transaction.insert(put.collection(), put.id(), put.json());
        case Put put -> transaction.put(put.collection(), put.id(), put.json());
        case SetPart set -> transaction.set(set.collection(), set.id(), set.path(), set.json());
        case Delete delete -> transaction.delete(delete.collection(), delete.id());
      }
    }
  }
}
