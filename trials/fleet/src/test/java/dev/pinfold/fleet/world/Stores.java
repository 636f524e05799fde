package dev.pinfold.fleet.world;

import dev.pinfold.documents.Database;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.MemoryPinStore;
import dev.pinfold.pins.testkit.MemoryRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The pin store and the registry that the servers share, and their backup.
final class Stores implements AutoCloseable {
  final MovablePinStore pins;
  final MemoryRegistry registry = new MemoryRegistry();

  private final MemoryPinStore pinsBackup;
  private final MemoryRegistry registryBackup = new MemoryRegistry();
  private final MemoryPinStore rehearsal;

  /// The directory of the embedded store; null if the pins are in memory.
  private final @Nullable Path directory;

  Stores(Settings settings, Clock clock) {
    PinRules rules =
        new PinRules(
            new RetryPolicy(Duration.ofSeconds(10), Duration.ofMinutes(1), settings.attempts()));
    this.rehearsal = new MemoryPinStore(rules, clock);
    this.pinsBackup = new MemoryPinStore(rules, clock);
    try {
      this.directory = settings.embedded() ? Files.createTempDirectory("fleet") : null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    this.pins =
        directory == null
            ? new MemoryPinStore(rules, clock)
            : new DocumentPinStore(Database.open(directory), rules, clock);
  }

  /// Returns whether a transaction would succeed. The embedded store gets separate writes instead,
  /// because the judges observe each command.
  boolean canApplyAll(List<Submission> batch) {
    if (directory != null) {
      return false;
    }
    rehearsal.restore(inMemory());
    return rehearsal.apply(batch).stream().allMatch(Outcome.Done.class::isInstance);
  }

  void backUp() {
    pinsBackup.restore(inMemory());
    registryBackup.restore(registry);
  }

  void restore() {
    inMemory().restore(pinsBackup);
    registry.restore(registryBackup);
  }

  private MemoryPinStore inMemory() {
    if (pins instanceof MemoryPinStore memory) {
      return memory;
    }
    throw new IllegalArgumentException("the simulation cannot back up the embedded store");
  }

  @Override
  public void close() {
    pins.close();
    if (directory != null) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.toList().reversed()) {
          Files.delete(file);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
