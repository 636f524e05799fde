package dev.pinfold.pins.service;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.AsText;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Stores how far each peer has checked the blocks of its replicas.
///
/// There is one record per peer, and a scrub writes nothing to intact pins. A pass checks every
/// replica that was pinned when it started, so its start time applies to all of them.
///
/// Thread-safe, also across servers.
public final class Scrubs {

  private static final int WANTING_PEERS_MAX = 1_000;
  private static final int WANTED_MAX = 200;
  private static final Duration BACKOFF_MIN = Duration.ofSeconds(30);
  private static final Duration BACKOFF_MAX = Duration.ofDays(1);

  /// What an agent reports. The counts are totals over all passes.
  ///
  /// @param running whether a pass has started and is not complete
  /// @param cursor the last CID that the running pass has checked
  /// @param damaged the CIDs of the replicas that are damaged now
  public record Report(
      boolean running,
      @Nullable String cursor,
      long pins,
      long bytes,
      long repaired,
      List<String> damaged) {}

  /// A peer's record. Times come from the server's clock.
  ///
  /// @param requested whether a pass is due at an operator's request or after disk errors
  /// @param started the start of the running pass
  /// @param verified the start of the last complete pass
  /// @param finished the end of that pass
  public record State(
      boolean requested,
      @Nullable Instant started,
      @Nullable Instant verified,
      @Nullable Instant finished,
      Report report) {}

  /// The stored form of a [State].
  ///
  /// @param errorsPending true if disk errors make a pass due after the pause, and otherwise null
  /// @param backoffSeconds the length of that pause
  private record Stored(
      boolean requested,
      @Nullable Boolean errorsPending,
      long backoffSeconds,
      @AsText @Nullable Instant started,
      @AsText @Nullable Instant verified,
      @AsText @Nullable Instant finished,
      @JsonUnwrapped Progress progress) {

    Stored with(boolean isRequested, @Nullable Boolean hasErrors, long backoff) {
      return new Stored(isRequested, hasErrors, backoff, started, verified, finished, progress);
    }
  }

  private record Progress(
      @Nullable String cursor, long pins, long bytes, long repaired, List<String> damaged) {}

  private record CorruptBlocks(List<String> blocks) {}

  private static final RecordTable<Stored> SCRUBS =
      RecordTable.of(RecordKind.PEER_SCRUBS, Stored.class);
  private static final RecordTable<CorruptBlocks> CORRUPT =
      RecordTable.of(RecordKind.PEER_CORRUPT_BLOCKS, CorruptBlocks.class);

  private final Registry registry;
  private final Clock clock;

  Scrubs(Registry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
  }

  /// Returns a peer's record, which is empty if it has never reported.
  public State of(String peer) {
    return state(SCRUBS.getOrDefault(registry, peer));
  }

  /// Returns a time at or after which all blocks of a peer's placement were found intact, or null
  /// if no complete pass has covered it.
  public @Nullable Instant verified(String peer, Placement placement) {
    if (placement.status() != PlacementStatus.PINNED) {
      return null;
    }
    Instant verified = of(peer).verified();
    return verified != null && placement.observed().isBefore(verified) ? verified : null;
  }

  /// Returns the records of the first `max` peers that have one.
  public SortedMap<String, State> list(int max) {
    SortedMap<String, State> states = new TreeMap<>();
    SCRUBS.list(registry, "", max).forEach((peer, stored) -> states.put(peer, state(stored)));
    return states;
  }

  /// Asks a peer for a pass. If one is running, another follows it.
  public State request(String peer) {
    return change(peer, old -> old.with(true, old.errorsPending, old.backoffSeconds));
  }

  /// Asks a peer for a pass because reads from its disk have failed. Every pass fails again on an
  /// irreparable block, so the pause between such passes doubles until one ends without errors.
  ///
  /// @param newDamage whether further data is known to be damaged, which ends the pause
  void requestAfterErrors(String peer, boolean newDamage) {
    change(
        peer,
        old -> {
          boolean reset =
              newDamage || (old.errorsPending == null && old.started == null && hasPaused(old));
          return old.with(old.requested, true, reset ? 0 : old.backoffSeconds);
        });
  }

  /// Schedules another pass after the pause. A pass cannot find damage on disk while the file
  /// system
  /// caches an intact copy of the block.
  void repeatAfterPause(String peer) {
    if (SCRUBS.getOrDefault(registry, peer).errorsPending == null) {
      change(peer, old -> old.with(old.requested, true, old.backoffSeconds));
    }
  }

  private boolean hasPaused(Stored stored) {
    return stored.finished == null
        || Duration.between(stored.finished, clock.instant()).abs().toSeconds()
            >= stored.backoffSeconds;
  }

  /// Records an agent's progress. Repeating a report has no effect.
  public State report(String peer, Report report) {
    Instant now = clock.instant();
    Progress progress =
        new Progress(report.cursor, report.pins, report.bytes, report.repaired, report.damaged);
    return change(
        peer,
        old -> {
          if (report.running && old.started == null) {
            long backoff =
                old.errorsPending == null
                    ? old.backoffSeconds
                    : Math.clamp(
                        2 * old.backoffSeconds, BACKOFF_MIN.toSeconds(), BACKOFF_MAX.toSeconds());
            return new Stored(false, null, backoff, now, old.verified, old.finished, progress);
          }
          boolean ends = !report.running && old.started != null;
          return new Stored(
              old.requested,
              old.errorsPending,
              old.backoffSeconds,
              ends ? null : old.started,
              ends ? old.started : old.verified,
              ends ? now : old.finished,
              progress);
        });
  }

  /// Returns the blocks that a peer's daemon has and cannot return intact.
  public List<String> corruptBlocks(String peer) {
    return CORRUPT.getOrDefault(registry, peer).blocks();
  }

  /// Replaces the list of a peer's corrupt blocks.
  public void reportCorruptBlocks(String peer, List<String> blocks) {
    if (!blocks.equals(corruptBlocks(peer))) {
      CORRUPT.edit(registry, peer, _ -> new CorruptBlocks(blocks));
    }
  }

  /// Returns the corrupt blocks of the other peers, for which this peer may have replacements. If
  /// there are many, the result is a sample that changes over time.
  public List<String> wantedBlocks(String peer) {
    List<String> wanted = new ArrayList<>();
    CORRUPT
        .list(registry, "", WANTING_PEERS_MAX)
        .forEach(
            (other, corrupt) -> {
              if (!other.equals(peer)) {
                wanted.addAll(corrupt.blocks());
              }
            });
    Collections.shuffle(wanted, new SplittableRandom(clock.millis()));
    return wanted.stream().distinct().limit(WANTED_MAX).toList();
  }

  private State change(String peer, UnaryOperator<Stored> edit) {
    return state(
        Objects.requireNonNull(
            SCRUBS.update(registry, peer, old -> edit.apply(SCRUBS.orDefault(old)))));
  }

  private State state(Stored stored) {
    Progress progress = stored.progress;
    return new State(
        stored.requested || (stored.errorsPending != null && hasPaused(stored)),
        stored.started,
        stored.verified,
        stored.finished,
        new Report(
            stored.started != null,
            progress.cursor,
            progress.pins,
            progress.bytes,
            progress.repaired,
            progress.damaged));
  }
}
