package dev.pinfold.pins;

import org.jspecify.annotations.Nullable;

/// Fills an empty store without its transactional write path. The caller adds all pins, in any
/// order, and then calls [#step] until it returns false. The store is incomplete until then.
///
/// A load that was closed or killed resumes when it is opened again. After an exception it must be
/// closed. Pins may be added concurrently; the other methods are not thread-safe.
public interface BulkLoad extends AutoCloseable {

  /// The progress of the steps.
  ///
  /// @param unit what the current stage counts, such as "pins written"
  /// @param total the amount of work in the current stage, or 0 if it is unknown
  /// @param pins the number of distinct pins, once it is known
  /// @param finished whether the load, or this machine's share of it, is complete
  /// @param ready whether servers can open the store
  record Status(String unit, long done, long total, long pins, boolean finished, boolean ready) {}

  /// Returns whether pins can be added. They cannot after the first step of any attempt.
  boolean isReading();

  /// Returns the last [mark][#mark], also of an earlier attempt, or null if there is none.
  @Nullable String position();

  /// Returns the version for pins that have none from another store.
  long version();

  /// Adds a pin. It replaces a pin with the same CID that was added earlier.
  void add(PinImage image);

  /// Adds a pin that yields to earlier pins with the same CID, and to any from [#add].
  void addIfAbsent(PinImage image);

  /// Makes the added pins durable.
  ///
  /// @param position where a later attempt resumes reading its input
  void mark(String position);

  /// Sorts or writes a limited number of records.
  ///
  /// @return false if the load is finished, or if it waits for the operator to import its files
  boolean step();

  Status status();

  /// Releases the files of the load. An unfinished load can be resumed from its last mark or step.
  @Override
  void close();
}
