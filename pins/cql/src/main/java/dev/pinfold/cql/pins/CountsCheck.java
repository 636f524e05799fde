package dev.pinfold.cql.pins;

import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.counts.CountDeltas;
import dev.pinfold.cql.pins.counts.CountSubject;
import dev.pinfold.cql.pins.counts.Counts;
import dev.pinfold.cql.pins.writers.Numbers;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Compares the stored counts with the result of a full scan of the pins.
final class CountsCheck {

  private final Counts counts;
  private final Numbers numbers;

  CountsCheck(Counts counts, Numbers numbers) {
    this.counts = counts;
    this.numbers = numbers;
  }

  /// Compares all counts.
  ///
  /// @param there what the pins say
  /// @param repair whether wrong counts are corrected, by adding the difference to the row of this
  ///     writer
  /// @param withUsage whether wrong usage counts are reported; they are repaired in either case
  /// @return the wrong ones, in words
  List<String> compare(Map<CountSubject, long[]> there, boolean repair, boolean withUsage) {
    Map<CountSubject, long[]> kept = new TreeMap<>();
    Set<CountSubject> subjects = new HashSet<>(there.keySet());
    subjects.add(CountSubject.PINS);
    subjects.add(CountSubject.PLACEMENTS);
    subjects.add(CountSubject.BYTES);
    subjects.addAll(counts.usageSubjects());
    counts.peers().forEach(peer -> subjects.add(CountSubject.peer(peer)));
    subjects.removeIf(CountSubject::isPeerBytes);
    Map<CountSubject, long[]> found = new TreeMap<>(there);
    found.keySet().retainAll(subjects);
    for (CountSubject subject : subjects) {
      kept.put(subject, counts.signed(subject));
    }
    CountDeltas wrong = CountDeltas.correcting(kept, found);
    if (repair && !wrong.isEmpty()) {
      correct(wrong);
    }
    return wrong.bySubject().keySet().stream()
        .filter(subject -> withUsage || !subject.isUsage())
        .map(subject -> difference(subject, kept.get(subject), there.get(subject)))
        .toList();
  }

  private static String difference(
      CountSubject subject, long @Nullable [] kept, long @Nullable [] there) {
    StringBuilder text = new StringBuilder(subject.name());
    String between = ": ";
    for (int i = 0; i < subject.size(); i++) {
      long stored = kept == null ? 0 : kept[i];
      long found = there == null ? 0 : there[i];
      if (stored != found) {
        text.append(between)
            .append(subject.nameOf(i))
            .append(stored)
            .append(" counted, ")
            .append(found)
            .append(" found");
        between = ", ";
      }
    }
    return text.toString();
  }

  void correct(CountDeltas wrong) {
    long number = numbers.reserve(1, 0);
    counts.add(number, wrong);
    try {
      counts.flushed().toCompletableFuture().join();
    } catch (CompletionException e) {
      // The number stays open: the correction may not be durable.
      throw e.getCause() instanceof ProblemException problem ? problem : e;
    }
    numbers.settle(number);
  }
}
