package dev.pinfold.contentbackup.archive;

import dev.pinfold.base.Interval;
import dev.pinfold.pins.records.RoutineWrites;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Reads a range of the archive back at its share of a limited rate, pack after pack. Pack ids are
/// random, so any stretch of a round is a random sample. A round starts at most once per
/// [ArchiveOptions#verifyEvery], because object stores bill downloads.
///
/// Not thread-safe.
final class Sampler {

  /// The least that an object counts for the rate, because object stores also bill requests.
  private static final int OBJECT_BYTES_MIN = 64 << 10;

  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(10);

  private final ArchiveParts parts;
  private final PackRange range;
  private final LongAdder verifiedBytes;
  private final Interval saves;
  private String position;
  private long roundStarted;
  private @Nullable Manifest current;
  private int nextObject;
  private boolean intact;

  /// The bytes that may be read now. It is negative after a large object.
  private double allowance;

  private long refilled;

  Sampler(
      ArchiveParts parts,
      PackRange range,
      ArchiveState.RangeProgress progress,
      LongAdder verifiedBytes) {
    this.range = range;
    this.parts = parts;
    this.verifiedBytes = verifiedBytes;
    this.position = progress.sampled;
    this.roundStarted = progress.sampleStarted;
    this.refilled = parts.services().clock().millis();
    this.saves = Interval.started(parts.services().clock(), SAVE_INTERVAL);
  }

  /// Reads at most one object, and returns whether the rate allows another.
  boolean step() {
    long now = parts.services().clock().millis();
    double rate = parts.options().verifyRate() * range.keys().share();
    long seconds = Math.max(1, parts.services().store().idlePollInterval().toSeconds());
    allowance = Math.min(rate * seconds, allowance + rate * Math.max(0, now - refilled) / 1_000);
    refilled = now;
    if (allowance <= 0) {
      return false;
    }
    Manifest manifest = current == null ? nextPack() : current;
    if (manifest == null) {
      return false;
    }
    parts.withMemory(() -> check(manifest));
    return allowance > 0;
  }

  private @Nullable Manifest nextPack() {
    long now = parts.services().clock().millis();
    boolean starting = position.isEmpty();
    if (starting && Math.abs(now - roundStarted) < parts.options().verifyEvery().toMillis()) {
      return null;
    }
    List<ContentIndex.Pack> next = range.packs(parts.index(), position, 1);

    position = next.isEmpty() ? "" : next.getFirst().id();
    if (starting && !next.isEmpty()) {
      roundStarted = now;
    }
    if (next.isEmpty() ? !starting : saves.isDue()) {
      save();
    }
    if (next.isEmpty() || !next.getFirst().indexed()) {
      return null;
    }

    nextObject = 0;
    intact = true;
    return parts.index().manifest(position);
  }

  private void save() {
    RoutineWrites.run(() ->
        parts
            .state()
            .changeProgress(
                range.keys(),
                progress -> {
                  progress.sampled = position;
                  progress.sampleStarted = roundStarted;
                }));
    saves.restart();
  }

  private void check(Manifest manifest) {
    // The position advances first, so that an unreadable object does not stop the round.
    int object = nextObject++;
    current = nextObject < manifest.objects() ? manifest : null;
    boolean intactBefore = intact;
    intact = false;
    byte[] file = parts.store().object(manifest.pack(), object);
    allowance -= Math.max(OBJECT_BYTES_MIN, file.length);
    verifiedBytes.add(file.length);
    List<Manifest.Entry> damaged = manifest.damagedIn(object, file);
    parts.index().markDamaged(manifest.pack(), damaged);
    intact = intactBefore && damaged.isEmpty();
    if (current == null && intact) {
      if (parts.ownership().mayDelete() && parts.store().manifest(manifest.pack()) == null) {
        parts.store().putManifest(manifest);
      }
      parts.index().markIntact(manifest);
    }
  }
}
