package dev.pinfold.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The index of all base backups and journal segments in an archive, built from their names. It
/// decides which restore points exist and which objects each one needs, for restoring, listing and
/// pruning. It does no I/O.
public final class Timeline {

  /// The reference from a segment to the preceding entry.
  private record Link(long entry, long checksum) {}

  /// A base backup and the segments to replay on top of it, in order.
  record Route(BaseBackup base, List<JournalSegment> pieces) {

    long bytes() {
      return base.bytes() + pieces.stream().mapToLong(JournalSegment::bytes).sum();
    }
  }

  /// A point-in-time recovery window: a period within which any time can be restored.
  ///
  /// @param branch the timeline id, as 16 hexadecimal digits
  /// @param commit the last commit
  /// @param bytes the size of the journal segments
  public record Stretch(
      Instant from, Instant to, String branch, long commit, int bases, int pieces, long bytes) {}

  private final String location;
  private final List<BaseBackup> bases;
  private final List<JournalSegment> pieces;

  /// The base backups and the segments that no other segment covers, in [Part#ORDER].
  private final List<Part> parts;

  private final Map<Link, JournalSegment> byEnd = new HashMap<>();
  private final NavigableMap<Long, List<BaseBackup>> byEntry = new TreeMap<>();

  Timeline(String location, Set<String> baseNames, Map<String, Long> pieceSizes) {
    this.location = location;
    this.bases =
        baseNames.stream()
            .flatMap(name -> BaseBackup.parse(name).stream())
            .sorted(Part.ORDER)
            .toList();
    this.pieces =
        pieceSizes.entrySet().stream()
            .flatMap(object -> JournalSegment.parse(object.getKey(), object.getValue()).stream())
            .sorted(
                Comparator.comparingLong(JournalSegment::term)
                    .thenComparingLong(JournalSegment::first)
                    .thenComparingLong(segment -> -segment.end().entry()))
            .toList();
    List<JournalSegment> whole = new ArrayList<>();
    for (JournalSegment segment : pieces) {
      byEnd.putIfAbsent(new Link(segment.end().entry(), segment.end().checksum()), segment);
      if (whole.isEmpty() || !whole.getLast().covers(segment)) {
        whole.add(segment);
      }
    }
    this.parts = Stream.<Part>concat(bases.stream(), whole.stream()).sorted(Part.ORDER).toList();
    bases.forEach(
        base -> byEntry.computeIfAbsent(base.end().entry(), _ -> new ArrayList<>()).add(base));
  }

  /// Returns whether the archive has no base backup.
  public boolean isEmpty() {
    return bases.isEmpty();
  }

  List<BaseBackup> bases() {
    return bases;
  }

  /// Returns all segments, including those that a merged segment covers.
  List<JournalSegment> pieces() {
    return pieces;
  }

  List<Part> parts() {
    return parts;
  }

  /// Returns the highest commit number in any timeline.
  long greatestCommit() {
    return parts.stream().mapToLong(part -> part.end().commit()).max().orElse(0);
  }

  /// Returns the segment that immediately precedes another, or null.
  @Nullable JournalSegment before(JournalSegment segment) {
    return byEnd.get(new Link(segment.first() - 1, segment.before()));
  }

  /// Returns the newest base backup that a segment continues from, or null.
  ///
  /// @param until a restore point that must include the base backup
  @Nullable BaseBackup baseOf(JournalSegment segment, Moment until) {
    return leadingTo(segment).filter(base -> until.has(base.end())).max(Part.ORDER).orElse(null);
  }

  /// Returns the base backups that a segment continues from, oldest first.
  private Stream<BaseBackup> leadingTo(JournalSegment segment) {
    return byEntry.subMap(segment.first() - 1, true, segment.end().entry(), true).values().stream()
        .flatMap(List::stream)
        .filter(base -> segment.follows(base.end()) || segment.has(base.end()));
  }

  /// Returns the last part that a restore point needs, or null if the archive starts later.
  @Nullable Part at(Moment moment) {
    return parts.reversed().stream().filter(moment::reaches).findFirst().orElse(null);
  }

  /// Returns the first part after the one that a restore point needs last, or null.
  @Nullable Part after(Moment moment) {
    return parts.stream()
        .skip(parts.indexOf(at(moment)) + 1L)
        .filter(moment::accepts)
        .findFirst()
        .orElse(null);
  }

  /// Returns the objects needed for a restore point, or null if it cannot be restored.
  @Nullable Route find(Moment moment) {
    Part last = at(moment);
    if (last instanceof BaseBackup base) {
      return new Route(base, List.of());
    }
    List<JournalSegment> way = new ArrayList<>();
    for (JournalSegment segment = (JournalSegment) last;
        segment != null;
        segment = before(segment)) {
      way.add(segment);
      BaseBackup base = baseOf(segment, moment);
      if (base != null) {
        return new Route(base, way.reversed());
      }
    }
    return null;
  }

  /// Returns the objects needed for a restore point.
  ///
  /// @throws ProblemException `backup_missing`, `backup_incomplete`
  Route route(Moment moment) {
    Route found = find(moment);
    if (found != null) {
      return found;
    }
    List<Stretch> all = stretches();
    List<Stretch> earlier = all.stream().filter(moment::reaches).toList();
    if (earlier.isEmpty()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.BACKUP_MISSING,
              all.isEmpty()
                  ? "there is no backup at " + location
                  : "the backup does not cover that time; it starts at " + all.getFirst().from()));
    }
    throw new ProblemException(
        Problem.of(
            Problem.Kind.CORRUPT,
            ErrorCodes.BACKUP_INCOMPLETE,
            "the backup's journal has a gap before that time; the last restore point before the gap is "
                + earlier.getLast().to()));
  }

  /// Returns every way to reach a restore point, starting with [#route] and continuing with older
  /// base backups and longer journals.
  List<Route> routes(Moment moment) {
    Route first = route(moment);
    Position end = first.base().end();
    JournalSegment last =
        first.pieces().isEmpty()
            ? byEnd.get(new Link(end.entry(), end.checksum()))
            : first.pieces().getLast();
    List<JournalSegment> way = new ArrayList<>();
    for (JournalSegment segment = last; segment != null; segment = before(segment)) {
      way.add(segment);
    }
    Map<BaseBackup, Route> all = new LinkedHashMap<>(Map.of(first.base(), first));
    bases.reversed().stream()
        .filter(base -> base.end().equals(end))
        .forEach(base -> all.putIfAbsent(base, new Route(base, first.pieces())));
    for (int i = 0; i < way.size(); i++) {
      List<JournalSegment> journal = way.subList(0, i + 1).reversed();
      leadingTo(way.get(i))
          .filter(base -> moment.has(base.end()))
          .sorted(Part.ORDER.reversed())
          .forEach(base -> all.putIfAbsent(base, new Route(base, journal)));
    }
    return List.copyOf(all.values());
  }

  /// Returns whether the entry after a position is missing although later entries exist.
  boolean isBeforeGap(Position end) {
    return parts.getLast().end().entry() > end.entry()
        && pieces.stream()
            .noneMatch(
                segment ->
                    segment.follows(end) || (segment.has(end) && !segment.end().equals(end)));
  }

  /// Returns the recovery windows that had started by a restore point, in its timeline if it names
  /// one.
  public List<Stretch> stretches(Moment moment) {
    return stretches().stream().filter(moment::reaches).toList();
  }

  /// Returns the recovery windows in the order in which they were archived.
  public List<Stretch> stretches() {
    List<List<Part>> runs = new ArrayList<>();
    Map<Part, List<Part>> runOf = new HashMap<>();
    for (Part part : parts) {
      if (part instanceof JournalSegment segment) {
        List<Part> run = runOf.get(before(segment));
        if (run == null || run.getFirst().end().branch() != segment.end().branch()) {
          if (run == null && baseOf(segment, Moment.NEWEST) == null) {
            continue;
          }
          boolean reached = run != null;
          run = new ArrayList<>();
          runs.add(run);
          if (!reached) {
            // The window starts at its first base backup.
            basesOf(segment).limit(1).forEach(run::add);
          }
        }
        List<Part> own = run;
        own.add(segment);
        runOf.put(segment, own);
        basesOf(segment).filter(base -> runOf.putIfAbsent(base, own) == null).forEach(own::add);
      }
    }
    bases.stream()
        .filter(base -> !runOf.containsKey(base))
        .forEach(base -> runs.add(List.of(base)));
    return runs.stream()
        .sorted(Comparator.comparing(run -> Collections.max(run, Part.ORDER), Part.ORDER))
        .map(Timeline::stretch)
        .toList();
  }

  /// Returns the base backups in a segment's own timeline that it continues from, oldest first.
  private Stream<BaseBackup> basesOf(JournalSegment segment) {
    return leadingTo(segment).filter(base -> base.end().branch() == segment.end().branch());
  }

  private static Stretch stretch(List<Part> run) {
    Position end = Collections.max(run, Comparator.comparingLong(part -> part.end().entry())).end();
    List<JournalSegment> journal =
        run.stream()
            .filter(JournalSegment.class::isInstance)
            .map(JournalSegment.class::cast)
            .toList();
    return new Stretch(
        Instant.ofEpochMilli(run.getFirst().from()),
        end.moment(),
        HexFormat.of().toHexDigits(end.branch()),
        end.commit(),
        Set.copyOf(run).size() - journal.size(),
        journal.size(),
        journal.stream().mapToLong(JournalSegment::bytes).sum());
  }
}
