package dev.pinfold.volumes.checkpoint;

import dev.pinfold.volumes.spec.Grid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/// Computes which checkpoints a retention policy (a grid) keeps. It has no side effects.
///
/// Time is divided into intervals with fixed boundaries (multiples of their length since the Unix
/// epoch), so a checkpoint always stays in the same interval. Each rule keeps the oldest checkpoint
/// in each of the latest non-empty intervals. It covers as many intervals as its own period and
/// those of the finer rules require. It follows that:
///
/// 1. An expired checkpoint stays expired, however many newer ones are created.
/// 2. Destroying expired checkpoints does not change which others are kept, so the pruning
///    frequency does not matter.
/// 3. Empty intervals do not count. A server that was off for a year keeps its checkpoints, and one
///    wrong clock reading costs one interval per rule.
///
/// The newest checkpoint is always kept, as are those that are held, needed by a replica, or
/// cloned.
public final class Retention {

  private Retention() {}

  /// A checkpoint, as far as it matters here.
  ///
  /// @param id tells it from others
  /// @param time when it was made
  /// @param order in which they were made, which a clock that is set back does not change
  /// @param needed why it is kept whatever the grid says; empty if it is not
  public record Candidate(String id, Instant time, long order, String needed) {}

  /// What becomes of a checkpoint.
  ///
  /// @param why it is kept, or why not
  public record Fate(Candidate candidate, boolean kept, String why) {}

  /// Decides about all checkpoints of a database.
  ///
  /// @return in the order in which they were made
  public static List<Fate> decide(Grid grid, Collection<Candidate> candidates) {
    List<Candidate> all = new ArrayList<>(candidates);
    all.sort(Comparator.comparingLong(Candidate::order).thenComparing(Candidate::id));
    Map<Candidate, String> kept = new HashMap<>();
    Duration reach = Duration.ZERO;
    for (Grid.Rule rule : grid.rules()) {
      reach = reach.plus(rule.every().multipliedBy(rule.count()));
      for (Candidate one : keptBy(rule, spans(reach, rule), all)) {
        kept.putIfAbsent(one, "by " + rule);
      }
    }
    List<Fate> fates = new ArrayList<>();
    for (Candidate one : all) {
      String why = kept.get(one);
      if (!one.needed().isEmpty()) {
        fates.add(new Fate(one, true, one.needed()));
      } else if (one.equals(all.getLast())) {
        fates.add(new Fate(one, true, "the newest"));
      } else {
        fates.add(new Fate(one, why != null, why == null ? "no retention rule keeps it" : why));
      }
    }
    return fates;
  }

  /// So many that those before the one that has just begun reach back that far.
  private static int spans(Duration reach, Grid.Rule rule) {
    long every = rule.every().toSeconds();
    return (int) Math.min(Integer.MAX_VALUE, (reach.toSeconds() + every - 1) / every + 1);
  }

  private static Set<Candidate> keptBy(Grid.Rule rule, int spans, List<Candidate> all) {
    NavigableSet<Long> latest = new TreeSet<>();
    for (Candidate one : all) {
      latest.add(span(one, rule));
      if (latest.size() > spans) {
        latest.pollFirst();
      }
    }
    Map<Long, Integer> taken = new HashMap<>();
    Set<Candidate> kept = new HashSet<>();
    for (Candidate one : all) {
      long span = span(one, rule);
      if (latest.contains(span) && taken.merge(span, 1, Integer::sum) <= rule.keep()) {
        kept.add(one);
      }
    }
    return kept;
  }

  private static long span(Candidate one, Grid.Rule rule) {
    return Math.floorDiv(one.time().getEpochSecond(), rule.every().toSeconds());
  }
}
