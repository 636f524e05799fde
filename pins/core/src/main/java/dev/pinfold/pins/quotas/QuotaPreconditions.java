package dev.pinfold.pins.quotas;

import dev.pinfold.base.Problem;
import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.allocation.Allocators;
import dev.pinfold.pins.rules.PinRules;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Makes a write conditional on the pin for which the byte quotas were checked.
///
/// Of a request and a size, the one that is written later must be checked against the other. The
/// locks of [ByteLimits] ensure that within one server, and these preconditions between servers.
public final class QuotaPreconditions {

  private static final int ATTEMPTS_MAX = 8;

  private QuotaPreconditions() {}

  /// Returns a submission that the store rejects if the pin's size has grown since the check. If
  /// the size is still unknown, the request is checked later.
  ///
  /// @param submission contains a [Command.Want]
  /// @param checked null if the pin did not exist
  public static Submission unlessGrown(Submission submission, @Nullable Pin checked) {
    Command.Want want = (Command.Want) submission.command();
    PinMode mode = want.spec().mode();
    long size = Charges.expected(checked, mode);
    return new Submission(
        new Command.Want(
            want.cid(),
            want.id(),
            want.keyed(),
            want.spec(),
            want.created(),
            Allocators.requiring(
                Allocators.limiting(want.allocator(), Set.of(want.id().owner())),
                pin -> Charges.expected(pin, mode) <= size),
            want.expectedVersion()),
        submission.operation(),
        submission.audited());
  }

  /// Returns a report that the store rejects if it would admit the content for an owner who has
  /// joined the pin since the check.
  ///
  /// @param report must have an allocator
  /// @param checked null if the pin did not exist
  public static Command.Acknowledge unlessJoined(
      Command.Acknowledge report, @Nullable Pin checked) {
    if (checked == null || report.observation() != Command.Observation.PINNED) {
      return report;
    }
    return report.with(
        Allocators.requiring(
            Objects.requireNonNull(report.allocator()),
            pin -> pin.size() > 0 || payers(checked).containsAll(payers(pin))));
  }

  private static Set<Integer> payers(Pin pin) {
    return SizeCheck.fetching(pin).stream()
        .map(request -> request.id().payer())
        .collect(Collectors.toSet());
  }

  /// Checks and writes items, and repeats both steps for those whose precondition has failed. An
  /// item that fails every attempt is rejected with `version_conflict`.
  ///
  /// @return one outcome per item, in order
  public static <T> List<Outcome> retrying(
      List<T> items, Function<List<T>, List<Outcome>> checkAndWrite) {
    List<Outcome> outcomes = new ArrayList<>(checkAndWrite.apply(items));
    for (int attempts = 1; attempts < ATTEMPTS_MAX; attempts++) {
      List<Integer> failed =
          IntStream.range(0, items.size()).filter(i -> hasFailed(outcomes.get(i))).boxed().toList();
      if (failed.isEmpty()) {
        break;
      }
      Iterator<Outcome> repeated =
          checkAndWrite.apply(failed.stream().map(items::get).toList()).iterator();
      failed.forEach(i -> outcomes.set(i, repeated.next()));
    }
    return outcomes;
  }

  private static boolean hasFailed(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Problem problem)
        && problem.equals(PinRules.PRECONDITION_FAILED);
  }
}
