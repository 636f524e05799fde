package dev.pinfold.feeds.carrier;

import dev.pinfold.base.Disk;
import dev.pinfold.documents.Database;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Stores a feed's small state records outside its sink: commands, dead letters and the lease.
///
/// Safe for use by many threads.
public interface Notes {

  /// The records of a feed.
  enum Kind {
    COMMANDS("orders", RecordKind.FEED_ORDERS),
    DEAD_LETTERS("refusals", RecordKind.FEED_REFUSALS),
    LEASE("leases", RecordKind.FEED_LEASES);

    private final String storedName;
    private final RecordKind inRegistry;

    Kind(String storedName, RecordKind inRegistry) {
      this.storedName = storedName;
      this.inRegistry = inRegistry;
    }
  }

  /// A record as JSON, or null.
  byte @Nullable [] get(Kind kind);

  /// Changes a record atomically and durably.
  ///
  /// @param change may run more than once
  byte[] update(Kind kind, Function<byte @Nullable [], byte[]> change);

  /// Notes that all servers of a store have.
  record InRegistry(Registry registry, String feed) implements Notes {
    @Override
    public byte @Nullable [] get(Kind kind) {
      return kind.inRegistry.get(registry, feed);
    }

    @Override
    public byte[] update(Kind kind, Function<byte @Nullable [], byte[]> change) {
      return Objects.requireNonNull(kind.inRegistry.update(registry, feed, change::apply));
    }
  }

  /// Notes that all nodes of a sharded database have, as documents of a collection.
  record InCollection(Database database, String collection, String feed) implements Notes {
    private record Stored(byte[] json) {}

    /// The hash tag keeps a feed's notes on one shard.
    private String id(Kind kind) {
      return "{" + feed + "}" + kind.storedName;
    }

    private static byte @Nullable [] unwrap(byte @Nullable [] document) {
      return document == null ? null : RowJson.read(document, Stored.class).json();
    }

    @Override
    public byte @Nullable [] get(Kind kind) {
      return unwrap(database.collection(collection).get(id(kind)));
    }

    @Override
    public byte[] update(Kind kind, Function<byte @Nullable [], byte[]> change) {
      return database.transact(
          database.access().writes(collection, id(kind)),
          transaction -> {
            byte[] changed = change.apply(unwrap(transaction.get(collection, id(kind))));
            transaction.put(collection, id(kind), RowJson.write(new Stored(changed)));
            return changed;
          });
    }
  }

  /// Notes of one process.
  record InDirectory(Path directory) implements Notes {
    @Override
    public byte @Nullable [] get(Kind kind) {
      Path file = directory.resolve(kind.storedName + ".json");
      try {
        return Files.exists(file) ? Files.readAllBytes(file) : null;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public synchronized byte[] update(Kind kind, Function<byte @Nullable [], byte[]> change) {
      byte[] changed = change.apply(get(kind));
      try {
        Disk.makeDirectories(directory);
        Disk.replace(directory.resolve(kind.storedName + ".json"), changed);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return changed;
    }
  }
}
