package dev.pinfold.backup;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.checkpoint.Retention;
import dev.pinfold.volumes.spec.Grid;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/// A plan to take out of a backup what no moment needs that is to be kept. Making it changes
/// nothing. It writes nothing and needs no lease, so it also helps a target that is full.
public final class Pruning {

  /// What is kept, beside the newest moment.
  ///
  /// @param everyMoment for how long before the newest one
  /// @param bases which of the older bases, without the journal between them
  public record Policy(Duration everyMoment, Grid bases) {}

  /// What becomes of a base.
  ///
  /// @param why it is kept, or why not
  public record Fate(Instant moment, long bytes, boolean kept, String why) {}

  private final Archive archive;
  private final InstantSource clock;
  private final boolean held;
  private final List<Fate> fates = new ArrayList<>();
  private final List<String> bases = new ArrayList<>();
  private final List<Piece> pieces;
  private final SortedMap<String, Long> chunks;

  public Pruning(Archive archive, Policy policy, InstantSource clock) {
    this.archive = archive;
    this.clock = clock;
    // In this order: a chunk is under a hold until the list of a base names it.
    this.chunks = archive.list(Chunk.FOLDER);
    this.held = !holds(true).isEmpty();
    Timeline timeline = archive.timeline();
    chunks.keySet().removeIf(name -> timeline.isEmpty() || !Chunk.isName(name));
    Set<Part> needed = needed(timeline, since(timeline, policy.everyMoment().toMillis()));
    this.pieces = timeline.pieces().stream().filter(piece -> !needed.contains(piece)).toList();
    decide(timeline.bases(), needed, policy.bases());
  }

  /// The oldest of the moments that are all kept. The time from one base to the next counts for
  /// half of the whole at most: a long stop, or a clock that jumped, does not use it up.
  private static long since(Timeline timeline, long length) {
    Part newest = timeline.at(Moment.NEWEST);
    long time = newest == null ? 0 : newest.end().time();
    long left = length;
    for (Base base : timeline.bases().reversed()) {
      long step = Math.clamp(time - base.from(), 0, Math.ceilDiv(length, 2));
      if (step >= left) {
        return time - left;
      }
      left -= step;
      time = Math.min(time, base.from());
    }
    return 0;
  }

  /// All parts with moments since then, and what leads to them.
  private static Set<Part> needed(Timeline timeline, long since) {
    Set<Part> needed = new HashSet<>();
    Moment oldest = Moment.at(Instant.ofEpochMilli(since));
    Part first = timeline.at(oldest);
    for (Part part : timeline.parts()) {
      if (part.end().time() < since && !part.equals(first)) {
        continue;
      }
      Part next = part;
      while (next != null && needed.add(next) && next instanceof Piece piece) {
        Base base = timeline.baseOf(piece, oldest);
        next = base != null ? base : timeline.before(piece);
      }
    }
    return needed;
  }

  private void decide(List<Base> all, Set<Part> needed, Grid grid) {
    List<Retention.Candidate> candidates = new ArrayList<>();
    for (Base base : all) {
      candidates.add(
          new Retention.Candidate(
              base.name(),
              base.end().moment(),
              candidates.size(),
              needed.contains(base) ? "with every moment behind it" : ""));
    }
    for (Retention.Fate fate : Retention.decide(grid, candidates)) {
      Base base = all.get((int) fate.candidate().order());
      fates.add(new Fate(base.end().moment(), base.bytes(), fate.kept(), fate.why()));
      if (fate.kept()) {
        base.chunks(archive).forEach(chunk -> chunks.remove(chunk.name()));
      } else {
        bases.add(base.name());
      }
    }
  }

  private List<String> holds(boolean inForce) {
    return Hold.all(archive, clock).getOrDefault(inForce, List.of());
  }

  /// What becomes of each base, the oldest first.
  public List<Fate> bases() {
    return List.copyOf(fates);
  }

  /// How many objects go.
  public int objects() {
    return bases.size() + pieces.size() + chunks.size();
  }

  /// The room that they take.
  public long bytes() {
    return pieces.stream().mapToLong(Piece::bytes).sum()
        + chunks.values().stream().mapToLong(Long::longValue).sum();
  }

  /// Whether a restore runs, or a base is made.
  public boolean isHeld() {
    return held || !holds(true).isEmpty();
  }

  /// Deletes them.
  ///
  /// @throws ProblemException `backup_held` if it [is held][#isHeld]
  public void run() {
    if (objects() > 0 && isHeld()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.BUSY,
              "backup_held",
              "nothing is pruned while a restore runs or a base is made; the hold of one that was killed ends within 15 minutes"));
    }
    // The newest piece first, and chunks last: what is listed can be restored at every step.
    archive.delete(pieces.reversed().stream().map(Piece::name).toList());
    archive.delete(bases);
    archive.delete(List.copyOf(chunks.keySet()));
    archive.delete(holds(false));
  }
}
