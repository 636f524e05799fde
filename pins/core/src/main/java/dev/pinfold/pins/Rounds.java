package dev.pinfold.pins;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Splits a batch into rounds that are applied in sequence. A round has at most one change per pin,
/// because each change needs its own version. Changes to one pin keep their order.
public final class Rounds {

  private Rounds() {}

  /// Applies a batch in rounds.
  ///
  /// @param cid the pin that a member of the batch changes
  /// @param max how many one round takes
  /// @param round applies one round, and gives an outcome for each in their order
  /// @return an outcome for each of the batch, in their order
  public static <T> List<Outcome> apply(
      List<T> batch, Function<T, Cid> cid, int max, Function<List<T>, List<Outcome>> round) {
    if (batch.size() == 1) {
      return round.apply(batch);
    }
    Outcome[] outcomes = new Outcome[batch.size()];
    for (List<Integer> places : places(batch.stream().map(cid).toList(), max)) {
      List<Outcome> answers = round.apply(places.stream().map(batch::get).toList());
      for (int i = 0; i < places.size(); i++) {
        outcomes[places.get(i)] = answers.get(i);
      }
    }
    return Arrays.asList(outcomes);
  }

  /// The rounds as places in the batch. Each takes the first round with room that comes after the
  /// round of its predecessor on the same pin. The full rounds are always the first ones.
  private static List<List<Integer>> places(List<Cid> cids, int max) {
    List<List<Integer>> rounds = new ArrayList<>();
    Map<Cid, Integer> next = new HashMap<>();
    int full = 0;
    for (int i = 0; i < cids.size(); i++) {
      int round = Math.max(full, next.getOrDefault(cids.get(i), 0));
      if (round == rounds.size()) {
        rounds.add(new ArrayList<>());
      }
      rounds.get(round).add(i);
      next.put(cids.get(i), round + 1);
      if (rounds.get(round).size() == max) {
        full++;
      }
    }
    return rounds;
  }

  /// Refuses what is more than [PinStore#BATCH_MAX].
  ///
  /// @param what the batch consists of, in the plural
  /// @throws ProblemException `batch_too_large`
  public static void checkSize(int size, String what) {
    if (size > PinStore.BATCH_MAX) {
      throw new ProblemException(
          Problem.of(Problem.Kind.LIMIT, "batch_too_large", "the batch has too many " + what)
              .with("found", size)
              .with("allowed", PinStore.BATCH_MAX));
    }
  }
}
