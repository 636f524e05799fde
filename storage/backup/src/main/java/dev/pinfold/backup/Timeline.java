package dev.pinfold.backup;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The index over all bases and pieces of an archive, made of their names. It alone decides which
/// moments there are and what each needs: for restoring, listing and pruning alike. Pure.
public final class Timeline {

  /// What a piece names of the entry before it.
  private record Link(long entry, long checksum) {}

  /// A base, and the pieces behind it in their order.
  record Route(Base base, List<Piece> pieces) {

    long bytes() {
      return base.bytes() + pieces.stream().mapToLong(Piece::bytes).sum();
    }
  }

  /// A time of which every moment can be restored.
  ///
  /// @param branch of its history, as 16 hexadecimal digits
  /// @param commit the last one
  /// @param bytes of the journal
  public record Stretch(
      Instant from, Instant to, String branch, long commit, int bases, int pieces, long bytes) {}

  private final String location;
  private final List<Base> bases;
  private final List<Piece> pieces;

  /// Bases, and pieces that no other one covers, in their order.
  private final List<Part> parts;

  private final Map<Link, Piece> byEnd = new HashMap<>();
  private final NavigableMap<Long, List<Base>> byEntry = new TreeMap<>();

  Timeline(String location, Set<String> baseNames, Map<String, Long> pieceSizes) {
    this.location = location;
    this.bases =
        baseNames.stream().flatMap(name -> Base.parse(name).stream()).sorted(Part.ORDER).toList();
    this.pieces =
        pieceSizes.entrySet().stream()
            .flatMap(object -> Piece.parse(object.getKey(), object.getValue()).stream())
            .sorted(
                Comparator.comparingLong(Piece::term)
                    .thenComparingLong(Piece::first)
                    .thenComparingLong(piece -> -piece.end().entry()))
            .toList();
    List<Piece> whole = new ArrayList<>();
    for (Piece piece : pieces) {
      byEnd.putIfAbsent(new Link(piece.end().entry(), piece.end().checksum()), piece);
      if (whole.isEmpty() || !whole.getLast().covers(piece)) {
        whole.add(piece);
      }
    }
    this.parts = Stream.<Part>concat(bases.stream(), whole.stream()).sorted(Part.ORDER).toList();
    bases.forEach(
        base -> byEntry.computeIfAbsent(base.end().entry(), _ -> new ArrayList<>()).add(base));
  }

  /// Whether there is nothing to begin a restore with.
  public boolean isEmpty() {
    return bases.isEmpty();
  }

  List<Base> bases() {
    return bases;
  }

  /// All pieces, also those that others cover.
  List<Piece> pieces() {
    return pieces;
  }

  List<Part> parts() {
    return parts;
  }

  /// The greatest number that a commit has had, in any history.
  long greatestCommit() {
    return parts.stream().mapToLong(part -> part.end().commit()).max().orElse(0);
  }

  /// The piece that ends right before another; null if there is none.
  @Nullable Piece before(Piece piece) {
    return byEnd.get(new Link(piece.first() - 1, piece.before()));
  }

  /// The newest base from which a piece goes on; null if there is none.
  ///
  /// @param until what the base must not be beyond
  @Nullable Base baseOf(Piece piece, Moment until) {
    return leadingTo(piece).filter(base -> until.has(base.end())).max(Part.ORDER).orElse(null);
  }

  /// The bases from which a piece goes on, the oldest first.
  private Stream<Base> leadingTo(Piece piece) {
    return byEntry.subMap(piece.first() - 1, true, piece.end().entry(), true).values().stream()
        .flatMap(List::stream)
        .filter(base -> piece.follows(base.end()) || piece.has(base.end()));
  }

  /// The last part that a moment needs; null if the archive begins later.
  @Nullable Part at(Moment moment) {
    return parts.reversed().stream().filter(moment::reaches).findFirst().orElse(null);
  }

  /// What leads to a moment; null if nothing does.
  @Nullable Route find(Moment moment) {
    Part last = at(moment);
    if (last instanceof Base base) {
      return new Route(base, List.of());
    }
    List<Piece> way = new ArrayList<>();
    for (Piece piece = (Piece) last; piece != null; piece = before(piece)) {
      way.add(piece);
      Base base = baseOf(piece, moment);
      if (base != null) {
        return new Route(base, way.reversed());
      }
    }
    return null;
  }

  /// What leads to a moment.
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
              "backup_missing",
              all.isEmpty()
                  ? "there is no backup at " + location
                  : "the backup does not have that moment; it begins at " + all.getFirst().from()));
    }
    throw new ProblemException(
        Problem.of(
            Problem.Kind.CORRUPT,
            "backup_incomplete",
            "the journal of the backup has a gap before that moment; the last one before the gap is "
                + earlier.getLast().to()));
  }

  /// Whether the archive lacks the entry behind one, and has later ones.
  boolean isBeforeGap(Position end) {
    return parts.getLast().end().entry() > end.entry()
        && pieces.stream()
            .noneMatch(piece -> piece.follows(end) || (piece.has(end) && !piece.end().equals(end)));
  }

  /// The times that can be restored, in the order in which they were archived.
  public List<Stretch> stretches() {
    List<List<Part>> runs = new ArrayList<>();
    Map<Part, List<Part>> runOf = new HashMap<>();
    for (Part part : parts) {
      if (part instanceof Piece piece) {
        List<Part> run = runOf.get(before(piece));
        if (run == null || run.getFirst().end().branch() != piece.end().branch()) {
          if (run == null && baseOf(piece, Moment.NEWEST) == null) {
            continue;
          }
          boolean reached = run != null;
          run = new ArrayList<>();
          runs.add(run);
          if (!reached) {
            // Its first moment is that of its first base.
            basesOf(piece).limit(1).forEach(run::add);
          }
        }
        List<Part> own = run;
        own.add(piece);
        runOf.put(piece, own);
        basesOf(piece).filter(base -> runOf.putIfAbsent(base, own) == null).forEach(own::add);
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

  /// The bases of its own branch from which a piece goes on, the oldest first.
  private Stream<Base> basesOf(Piece piece) {
    return leadingTo(piece).filter(base -> base.end().branch() == piece.end().branch());
  }

  private static Stretch stretch(List<Part> run) {
    Position end = Collections.max(run, Comparator.comparingLong(part -> part.end().entry())).end();
    List<Piece> journal =
        run.stream().filter(Piece.class::isInstance).map(Piece.class::cast).toList();
    return new Stretch(
        Instant.ofEpochMilli(run.getFirst().from()),
        end.moment(),
        HexFormat.of().toHexDigits(end.branch()),
        end.commit(),
        Set.copyOf(run).size() - journal.size(),
        journal.size(),
        journal.stream().mapToLong(Piece::bytes).sum());
  }
}
