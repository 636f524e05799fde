package dev.pinfold.feeds.carrier;

import dev.pinfold.base.Disk;
import dev.pinfold.documents.Database;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.pins.Registry;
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
  /// A record as JSON, or null.
  byte @Nullable [] get(String kind);

  /// Changes a record atomically and durably.
  ///
  /// @param change may run more than once
  byte[] update(String kind, Function<byte @Nullable [], byte[]> change);

  /// Notes that all servers of a store have.
  record InRegistry(Registry registry, String feed) implements Notes {
    @Override
    public byte @Nullable [] get(String kind) {
      return registry.get("feed-" + kind, feed);
    }

    @Override
    public byte[] update(String kind, Function<byte @Nullable [], byte[]> change) {
      return Objects.requireNonNull(registry.update("feed-" + kind, feed, change::apply));
    }
  }

  /// Notes that all nodes of a sharded database have, as documents of a collection.
  record InCollection(Database database, String collection, String feed) implements Notes {
    private record Stored(byte[] json) {}

    /// The hash tag keeps a feed's notes on one shard.
    private String id(String kind) {
      return "{" + feed + "}" + kind;
    }

    private static byte @Nullable [] unwrap(byte @Nullable [] document) {
      return document == null ? null : RowJson.read(document, Stored.class).json();
    }

    @Override
    public byte @Nullable [] get(String kind) {
      return unwrap(database.collection(collection).get(id(kind)));
    }

    @Override
    public byte[] update(String kind, Function<byte @Nullable [], byte[]> change) {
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
    public byte @Nullable [] get(String kind) {
      Path file = directory.resolve(kind + ".json");
      try {
        return Files.exists(file) ? Files.readAllBytes(file) : null;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public synchronized byte[] update(String kind, Function<byte @Nullable [], byte[]> change) {
      byte[] changed = change.apply(get(kind));
      try {
        Files.createDirectories(directory);
        Disk.replace(directory.resolve(kind + ".json"), changed);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return changed;
    }
  }
}
