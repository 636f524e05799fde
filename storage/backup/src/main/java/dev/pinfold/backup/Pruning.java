package dev.pinfold.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.checkpoint.Retention;
import dev.pinfold.volumes.spec.Grid;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A plan to delete the objects that the retention policy does not need. Creating the plan changes
/// nothing. Running it needs no writes and no lease, so it also works on a full target.
public final class Pruning {

  /// The retention policy. The latest restore point is always kept.
  ///
  /// @param everyMoment the length of the point-in-time recovery window before the latest restore
  ///   point
  /// @param bases which older base backups to keep, without the journal between them
  public record Policy(Duration everyMoment, Grid bases) {}

  /// The retention decision for one base backup or [Export].
  ///
  /// @param why the reason for keeping or deleting it
  public record Fate(Instant moment, long bytes, boolean kept, String why) {}

  private final Archive archive;
  private final InstantSource clock;
  private final boolean held;
  private final List<Fate> fates = new ArrayList<>();
  private final List<String> bases = new ArrayList<>();
  private final List<JournalSegment> pieces;
  private final SortedMap<String, Long> chunks;
  private final SortedMap<String, Long> changes = new TreeMap<>();
  private final PartPruning parts;
  private ChangeArchive.Periods unneeded = (_, _) -> false;

  /// The sizes of the objects that are too many to keep their names.
  private final LongSummaryStatistics divided = new LongSummaryStatistics();

  public Pruning(Archive archive, Policy policy, InstantSource clock) {
    this.archive = archive;
    this.clock = clock;
    // The order matters: until a base backup lists a chunk, a hold protects it.
    this.chunks = archive.list(Chunk.FOLDER);
    this.held = !holds(true).isEmpty();
    this.parts = new PartPruning(archive);
    ExportJob.Plan unfinished = ExportJob.plan(archive);
    Timeline timeline = archive.timeline();
    List<Export> exports = Export.list(archive);
    boolean unused = timeline.isEmpty() && exports.isEmpty();
    chunks.keySet().removeIf(name -> unused || !Chunk.isName(name));
    Set<Part> needed = needed(timeline, since(timeline, policy.everyMoment().toMillis()));
    this.pieces = timeline.pieces().stream().filter(segment -> !needed.contains(segment)).toList();
    decide(timeline.bases(), needed, policy.bases());
    decide(exports, unfinished, policy);
    forEachDivided(() -> false, (_, sizes) -> sizes.values().forEach(divided::accept));
  }

  private void forEachDivided(
      BooleanSupplier isHeld, BiConsumer<Archive, SortedMap<String, Long>> action) {
    new ChangeArchive(archive).forEachPart(changes.keySet(), unneeded, action);
    parts.forEach(bases, isHeld, action);
  }

  /// Keeps every export of the window, and older ones by the grid. As for base backups, the
  /// interval between two exports counts for at most half of the window. The start of the window
  /// needs the export before it, and the changes since.
  private void decide(List<Export> all, ExportJob.@Nullable Plan unfinished, Policy policy) {
    long length = policy.everyMoment().toMillis();
    long left = length;
    ChangeArchive archived = new ChangeArchive(archive);
    boolean continuous = !all.isEmpty() && archived.head() != null;
    Instant start = Instant.EPOCH;
    List<Retention.Candidate> candidates = new ArrayList<>();
    for (int i = all.size() - 1; i >= 0; i--) {
      Export export = all.get(i);
      boolean needed = continuous && (left > 0 || i + 1 == all.size());
      start = needed ? export.ended() : start;
      if (i + 1 < all.size()) {
        long interval =
            Duration.between(export.ended(), notAhead(all.get(i + 1).ended())).toMillis();
        left -= Math.clamp(interval, 0, Math.ceilDiv(length, 2));
      }
      String reason = needed ? "needed for point-in-time recovery" : "";
      candidates.add(
          new Retention.Candidate(
              export.name(),
              notAhead(export.ended()),
              i,
              left > 0 ? "within keep-moments" : reason));
    }
    List<Export> needChanges = new ArrayList<>();
    for (Retention.Fate fate : Retention.decide(policy.bases(), candidates)) {
      Export export = all.get((int) fate.candidate().order());
      fates.add(new Fate(export.ended(), export.bytes(), fate.kept(), fate.why()));
      if (!fate.kept()) {
        bases.add(export.name());
      } else if (ExportParts.of(archive, export) != null) {
        needChanges.add(export);
      } else {
        export.chunks(archive).forEach(chunk -> chunks.remove(chunk.name()));
      }
    }
    if (continuous) {
      long first =
          Math.min(
              ChangeArchive.numberOf(start),
              unfinished == null ? Long.MAX_VALUE : unfinished.change());
      unneeded =
          (after, last) ->
              last <= first
                  && needChanges.stream()
                      .noneMatch(export ->
                          last > export.change() && after < ChangeArchive.numberOf(export.ended()));
      changes.putAll(archived.select(unneeded));
    }
  }

  /// Returns the start of the point-in-time recovery window. The interval between two base backups
  /// counts for at most half of the window, so a long outage or a clock jump cannot use it up.
  private long since(Timeline timeline, long length) {
    Part newest = timeline.at(Moment.NEWEST);
    long time = newest == null ? 0 : notAhead(newest.end().moment()).toEpochMilli();
    long left = length;
    for (BaseBackup base : timeline.bases().reversed()) {
      long step = Math.clamp(time - base.from(), 0, Math.ceilDiv(length, 2));
      if (step >= left) {
        return time - left;
      }
      left -= step;
      time = Math.min(time, base.from());
    }
    return 0;
  }

  /// A time in the future comes from a wrong clock, and must not age the earlier backups.
  private Instant notAhead(Instant time) {
    Instant now = clock.instant();
    return time.isAfter(now) ? now : time;
  }

  /// Returns all parts that are needed to restore any time from `since` onward.
  private static Set<Part> needed(Timeline timeline, long since) {
    Set<Part> needed = new HashSet<>();
    Moment oldest = Moment.at(Instant.ofEpochMilli(since));
    Part first = timeline.at(oldest);
    for (Part part : timeline.parts()) {
      if (part.end().time() < since && !part.equals(first)) {
        continue;
      }
      Part next = part;
      while (next != null && needed.add(next) && next instanceof JournalSegment segment) {
        BaseBackup base = timeline.baseOf(segment, oldest);
        next = base != null ? base : timeline.before(segment);
      }
    }
    return needed;
  }

  private void decide(List<BaseBackup> all, Set<Part> needed, Grid grid) {
    List<Retention.Candidate> candidates = new ArrayList<>();
    for (BaseBackup base : all) {
      candidates.add(
          new Retention.Candidate(
              base.name(),
              notAhead(base.end().moment()),
              candidates.size(),
              needed.contains(base) ? "needed for point-in-time recovery" : ""));
    }
    for (Retention.Fate fate : Retention.decide(grid, candidates)) {
      BaseBackup base = all.get((int) fate.candidate().order());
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

  /// Returns the decision for each base backup, oldest first.
  public List<Fate> bases() {
    return List.copyOf(fates);
  }

  /// Returns the number of objects to delete.
  public int objects() {
    return bases.size() + pieces.size() + changes.size() + chunks.size() + (int) divided.getCount();
  }

  /// Returns the total size of the objects to delete.
  public long bytes() {
    return pieces.stream().mapToLong(JournalSegment::bytes).sum()
        + changes.values().stream().mapToLong(Long::longValue).sum()
        + chunks.values().stream().mapToLong(Long::longValue).sum()
        + divided.getSum();
  }

  /// Returns whether a restore or a base backup is in progress.
  public boolean isHeld() {
    return held || !holds(true).isEmpty();
  }

  /// Deletes the objects.
  ///
  /// @throws ProblemException `backup_held` if the archive [is held][#isHeld]
  public void run() {
    if (objects() > 0 && isHeld()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.BUSY,
              ErrorCodes.BACKUP_HELD,
              "cannot prune while a restore or base backup is in progress; if one was killed, its hold expires within 15 minutes"));
    }
    // Delete the newest segment first and chunks last, so that whatever is listed stays restorable.
    archive.delete(pieces.reversed().stream().map(JournalSegment::name).toList());
    archive.delete(bases);
    archive.delete(List.copyOf(changes.keySet()));
    if (divided.getCount() > 0) {
      forEachDivided(this::isHeld, (folder, sizes) -> folder.delete(List.copyOf(sizes.keySet())));
    }
    archive.delete(List.copyOf(chunks.keySet()));
    archive.delete(holds(false));
    fates.stream()
        .filter(Fate::kept)
        .map(Fate::moment)
        .min(Comparator.naturalOrder())
        .ifPresent(oldest -> archive.delete(new ClockSetbacks(archive, clock).before(oldest)));
  }
}
