package dev.pinfold.documents;

import dev.pinfold.documents.lock.LockListener;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.EngineOptions;
import org.jspecify.annotations.Nullable;

/// Options of an open database.
///
/// @param engine limits and sizes
/// @param durability default durability of writes
/// @param createIfMissing whether to create a database that does not exist
/// @param lockListener observes all lock events, for checking a run against the lock protocol; may
///     be null
public record DatabaseOptions(
    EngineOptions engine,
    Durability durability,
    boolean createIfMissing,
    @Nullable LockListener lockListener) {

  public static final DatabaseOptions DEFAULT =
      new DatabaseOptions(EngineOptions.DEFAULT, Durability.SYNCED, true, null);

  public DatabaseOptions with(EngineOptions other) {
    return new DatabaseOptions(other, durability, createIfMissing, lockListener);
  }

  public DatabaseOptions with(Durability other) {
    return new DatabaseOptions(engine, other, createIfMissing, lockListener);
  }

  public DatabaseOptions with(LockListener other) {
    return new DatabaseOptions(engine, durability, createIfMissing, other);
  }

  /// Refuses a directory without a database.
  public DatabaseOptions existingOnly() {
    return new DatabaseOptions(engine, durability, false, lockListener);
  }
}
