package dev.pinfold.cli.client.transfer;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.NextStep;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Stores the source cluster's previous and current listings on disk, so that removals are detected
/// across restarts.
///
/// Not thread-safe.
final class TakeoverState implements AutoCloseable {

  private final PartitionedPinset seen;
  private final PartitionedPinset now;
  private final PartitionedPinset replaced;
  private final FileChannel lock;

  private TakeoverState(Path directory, FileChannel lock) {
    this.seen = new PartitionedPinset(directory.resolve("seen"));
    this.now = new PartitionedPinset(directory.resolve("now"));
    this.replaced = new PartitionedPinset(directory.resolve("replaced"));
    this.lock = lock;
  }

  /// Opens or creates the state in a directory.
  ///
  /// @param between identifies the source and the target
  /// @param parameters the import parameters, which must not change between runs, or pins would
  ///     appear to have been modified in Pinfold
  /// @throws ProblemException `state_in_use`, `other_state`
  static TakeoverState open(
      Path directory, String between, Map<String, @Nullable Object> parameters) throws IOException {
    Disk.makeDirectories(directory);
    FileChannel lock =
        FileChannel.open(
            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    TakeoverState state = new TakeoverState(directory, lock);
    try {
      if (lock.tryLock() == null) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.BUSY,
                ErrorCodes.STATE_IN_USE,
                directory + " is in use by another import"));
      }
      Map<String, @Nullable Object> lasting = new LinkedHashMap<>(parameters);
      lasting.remove("dry-run");
      requireSame(directory.resolve("of"), between + " " + PinPaths.query(lasting));
      if (!Files.exists(state.seen.directory()) && Files.exists(state.replaced.directory())) {
        Files.move(state.replaced.directory(), state.seen.directory());
      }
      return state;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static void requireSame(Path file, String expected) throws IOException {
    if (!Files.exists(file)) {
      Files.writeString(file, expected);
      return;
    }
    String found = Files.readString(file);
    if (!found.equals(expected)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.OTHER_STATE,
                  "the state directory belongs to a different import: " + found)
              .with("file", file.toString())
              .with(
                  NextStep.DETAIL,
                  "use the same options as before, or another directory with --state"));
    }
  }

  /// Whether no round has completed yet.
  boolean isNew() {
    return !Files.exists(seen.directory());
  }

  /// Whether the previous listing contains pins.
  boolean hasPins() throws IOException {
    for (int part = 0; part < PartitionedPinset.COUNT; part++) {
      if (!seen.read(part).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /// Starts writing the current listing.
  PartitionedPinset.Writer write() throws IOException {
    return new PartitionedPinset.Writer(now);
  }

  /// Returns the changes in one part as import lines.
  String changes(int part) throws IOException {
    StringBuilder lines = new StringBuilder();
    Map<String, String> before = seen.read(part);
    now.read(part)
        .forEach(
            (cid, pin) -> {
              String was = before.remove(cid);
              if (!pin.equals(was)) {
                line(was, pin, lines);
              }
            });
    before.values().forEach(was -> line(was, null, lines));
    return lines.toString();
  }

  /// Returns all pins in one part of the current listing as no-op changes.
  String all(int part) throws IOException {
    StringBuilder lines = new StringBuilder();
    now.read(part).values().forEach(pin -> line(pin, pin, lines));
    return lines.toString();
  }

  private static void line(@Nullable String before, @Nullable String after, StringBuilder lines) {
    lines.append("{\"before\":").append(before);
    lines.append(",\"after\":").append(after).append("}\n");
  }

  /// Completes a round.
  ///
  /// @param refused the CIDs whose changes were rejected and must be retried
  void advance(Iterable<String> refused) throws IOException {
    now.revert(refused, seen);
    replaced.delete();
    if (Files.exists(seen.directory())) {
      Files.move(seen.directory(), replaced.directory());
    }
    Files.move(now.directory(), seen.directory());
    replaced.delete();
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
