package dev.pinfold.pins.move;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinImage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The first copy of a migration, through the [BulkLoad] of an empty target. Nothing else may write
/// to the target until it is done. Not thread-safe.
final class BulkCopy implements AutoCloseable {

  private static final long MARK_EVERY_NANOS = Duration.ofSeconds(10).toNanos();

  private final MovablePinStore from;
  private final BulkLoad load;
  private final String move;
  private final boolean isOwn;
  private @Nullable Cid after;
  private long copied;
  private boolean reading;
  private long marked = System.nanoTime();

  /// @param started the start of the migration, which identifies it
  BulkCopy(MovablePinStore from, BulkLoad load, Instant started) {
    this.from = from;
    this.load = load;
    this.move = started.toString();
    String position = load.position();
    String[] words = (position == null ? move + " 0 " : position).split(" ", -1);
    this.isOwn = words[0].equals(move);
    this.reading = isOwn && load.isReading();
    if (isOwn) {
      copied = Long.parseLong(words[1]);
      after = words[2].isEmpty() ? null : Cid.parse(words[2]);
    }
  }

  /// Returns whether this migration began the load. The load of an aborted migration is only
  /// finished, to make the target consistent; its pins may be outdated.
  boolean isOwn() {
    return isOwn;
  }

  /// Returns whether the source has more pins to [#read].
  boolean isReading() {
    return reading;
  }

  /// Returns the number of pins that this migration has added to the load.
  long copied() {
    return copied;
  }

  /// Adds the next pins of the source to the load, and returns their number.
  int read(int max) {
    List<Pin> page = PinBatches.page(from, after, max);
    for (PinImage image : from.images(page, PinImage.EVENTS_MAX)) {
      load.add(image);
      copied++;
    }
    reading = !page.isEmpty();
    if (reading) {
      after = page.getLast().cid();
    }
    if (!reading || System.nanoTime() - marked > MARK_EVERY_NANOS) {
      load.mark(move + " " + copied + " " + (after == null ? "" : after));
      marked = System.nanoTime();
    }
    return page.size();
  }

  /// Writes a part of the load, and returns whether more remains.
  boolean write() {
    return load.step();
  }

  @Override
  public void close() {
    load.close();
  }
}
