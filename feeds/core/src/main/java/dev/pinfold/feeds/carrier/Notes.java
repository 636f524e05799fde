package dev.pinfold.feeds.carrier;

import dev.pinfold.base.Disk;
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
