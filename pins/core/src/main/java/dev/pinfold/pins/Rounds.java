package dev.pinfold.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Splits a batch into rounds that are applied in sequence. A round has at most one change per pin,
/// because each change needs its own version. Changes to one pin keep their order.
public final class Rounds {

  private Rounds() {}

  /// Applies a batch in rounds.
  ///
  /// @param cid the pin that a member of the batch changes
  /// @param max how many one round takes
  /// @param round applies one round, or at least its first member, and returns the outcomes in
  /// order
  /// @return an outcome for each of the batch, in their order
  public static <T> List<Outcome> apply(
      List<T> batch, Function<T, Cid> cid, int max, Function<List<T>, List<Outcome>> round) {
    return run(batch, cid, max, round, (_, outcome) -> outcome);
  }

  /// Applies the commands of a batch in rounds, with limited memory: once the outcomes reach
  /// [MemoryPool#batchBytes], further ones are abridged as [PinStore#apply(List)] describes.
  public static <T> List<Outcome> applyCommands(
      List<T> batch,
      Function<T, Command> command,
      int max,
      Function<List<T>, List<Outcome>> round) {
    long[] bytes = {0};
    return run(
        batch,
        command.andThen(Command::cid),
        max,
        round,
        (member, outcome) -> {
          if (!(outcome instanceof Outcome.Done(Pin pin, PinRequest request, boolean repeated))) {
            return outcome;
          }
          if (bytes[0] < MemoryPool.batchBytes()) {
            bytes[0] +=
                (pin == null ? 0 : pin.heapBytes())
                    + (request == null ? 0 : request.spec().heapBytes());
            return outcome;
          }
          boolean keepsRequest = command.apply(member) instanceof Command.Want;
          return new Outcome.Done(
              pin == null ? null : pin.abridged(),
              request == null || keepsRequest ? request : abridged(request),
              repeated);
        });
  }

  private static PinRequest abridged(PinRequest request) {
    return new PinRequest(
        request.id(),
        request.cid(),
        request.keyed(),
        request.spec().abridged(),
        request.created(),
        request.status(),
        request.version());
  }

  private static <T> List<Outcome> run(
      List<T> batch,
      Function<T, Cid> cid,
      int max,
      Function<List<T>, List<Outcome>> round,
      BiFunction<T, Outcome, Outcome> keep) {
    if (batch.size() == 1) {
      return round.apply(batch);
    }
    Outcome[] outcomes = new Outcome[batch.size()];
    for (List<Integer> places : places(batch.stream().map(cid).toList(), max)) {
      int done = 0;
      while (done < places.size()) {
        for (Outcome outcome : round.apply(places.stream().skip(done).map(batch::get).toList())) {
          int place = places.get(done++);
          outcomes[place] = keep.apply(batch.get(place), outcome);
        }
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
          Problem.of(
                  Problem.Kind.LIMIT, ErrorCodes.BATCH_TOO_LARGE, "the batch has too many " + what)
              .with("found", size)
              .with("allowed", PinStore.BATCH_MAX));
    }
  }
}
