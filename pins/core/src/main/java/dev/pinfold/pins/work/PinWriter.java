package dev.pinfold.pins.work;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Placement;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.allocation.Allocators;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies the commands of all services to the store: checks the content filter, writes, and wakes
/// the agents that have new work.
///
/// Thread-safe.
public final class PinWriter {

  private final PinStore store;
  private final Arrivals arrivals;
  private final Supplier<Allocator> allocators;
  private final Runnable afterWrite;
  private final LongAdder pinned = new LongAdder();
  private final LongAdder requestNanos = new LongAdder();
  private volatile @Nullable Function<Cid, @Nullable Problem> filter;
  private volatile Consumer<Cid> listener = _ -> {};

  /// @param afterWrite runs after each batch, to record the peers that its allocators lacked
  public PinWriter(
      PinStore store, Arrivals arrivals, Supplier<Allocator> allocators, Runnable afterWrite) {
    this.store = store;
    this.arrivals = arrivals;
    this.allocators = allocators;
    this.afterWrite = afterWrite;
  }

  /// Replaces the content filter, which returns the rejection of a CID or null.
  public void filter(Function<Cid, @Nullable Problem> next) {
    filter = next;
  }

  /// Replaces the listener that receives the CID of each changed pin.
  public void listen(Consumer<Cid> next) {
    listener = next;
  }

  /// Chooses peers for the next command.
  public Allocator allocator() {
    return allocators.get();
  }

  /// Returns an allocator that accepts fewer peers than a pin's minimum.
  public Allocator lenientAllocator() {
    return Allocators.lenient(allocators.get());
  }

  /// How often peers have told this server that they have pinned something.
  public long pinned() {
    return pinned.sum();
  }

  /// Returns the total time that the store has taken to write pin requests.
  public long requestNanos() {
    return requestNanos.sum();
  }

  /// Applies the commands that pass the content filter.
  public List<Outcome> apply(List<Submission> submissions) {
    return filtered(submissions, this::write);
  }

  /// Applies commands as [PinStore#tryAtomically] does.
  ///
  /// @throws ProblemException the rejection of the content filter
  public List<Outcome> tryAtomically(List<Submission> submissions) {
    submissions.forEach(this::check);
    return write(submissions, store::tryAtomically);
  }

  /// Applies a verdict of `SizeRules`, and returns the resulting pin; null if it does not exist.
  ///
  /// @throws ProblemException if the write fails
  public @Nullable Pin applyVerdict(Command.Acknowledge verdict) {
    Outcome outcome = apply(List.of(Submission.of(verdict))).getFirst();
    return outcome instanceof Outcome.Stale ? null : outcome.orThrow().pin();
  }

  /// Passes on the commands that the content filter admits. Every change to a pin comes through
  /// here.
  public List<Outcome> filtered(
      List<Submission> submissions, Function<List<Submission>, List<Outcome>> next) {
    Function<Cid, @Nullable Problem> current = filter;
    return current == null
        ? next.apply(submissions)
        : submit(submissions, submission -> admit(current, submission), next);
  }

  /// Checks a command without applying it.
  ///
  /// @throws ProblemException the rejection of the content filter
  public void check(Submission submission) {
    Function<Cid, @Nullable Problem> current = filter;
    if (current != null) {
      admit(current, submission);
    }
  }

  /// Retentions are exempt, so that an owner can replace rejected content. Recovering a pin without
  /// requests only retries its unpins.
  private Submission admit(Function<Cid, @Nullable Problem> filter, Submission submission) {
    Command command = submission.command();
    boolean fetches =
        command instanceof Command.Recover
            || (command instanceof Command.Want want && !want.id().isRetention());
    Problem rejection = fetches ? filter.apply(command.cid()) : null;
    if (rejection != null && !(command instanceof Command.Recover && isRemoved(command.cid()))) {
      throw new ProblemException(rejection);
    }
    return submission;
  }

  private boolean isRemoved(Cid cid) {
    Pin pin = store.pin(cid);
    return pin != null && pin.requests().isEmpty();
  }

  /// Applies commands, and wakes the peers that have new work by them.
  public List<Outcome> write(List<Submission> submissions) {
    return write(submissions, store::apply);
  }

  private List<Outcome> write(
      List<Submission> submissions, Function<List<Submission>, List<Outcome>> apply) {
    long start = System.nanoTime();
    List<Outcome> outcomes = apply.apply(submissions);
    if (!submissions.isEmpty() && submissions.getFirst().command() instanceof Command.Want) {
      requestNanos.add(System.nanoTime() - start);
    }
    afterWrite.run();
    Set<String> woken = new HashSet<>();
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Done(Pin pin, PinRequest request, _) && pin != null) {
        listener.accept(pin.cid());
        Command command = submissions.get(i).command();
        if (command instanceof Command.Acknowledge told && told.hasJustPinned(pin)) {
          pinned.increment();
        }
        // A release has the pin as it was before, so it is unknown which of its peers are to unpin.
        boolean all = command instanceof Command.Release;
        PinRequest wanted =
            command instanceof Command.Want && affectsScheduling(request, pin) ? request : null;
        for (Map.Entry<String, Placement> entry : pin.placements().entrySet()) {
          Placement placement = entry.getValue();
          // An assignment's epoch is the version of the pin that made it.
          if (all
              || placement.epoch() == pin.version()
              || (wanted != null && !placement.status().isSettled())) {
            arrivals.record(
                entry.getKey(),
                all ? WorkGroup.UNPINS : WorkGroup.of(pin, placement, wanted),
                pin.cid(),
                wanted != null && placement.epoch() != pin.version());
            woken.add(entry.getKey());
          }
        }
        // The requests that stay may have got other peers by it.
        Pin left = all && pin.requests().size() > 1 ? store.pin(pin.cid()) : null;
        if (left != null) {
          woken.addAll(left.placements().keySet());
        }
      }
    }
    arrivals.arrive(woken);
    return outcomes;
  }

  /// Returns whether a request matters to the peers that are already working on its pin.
  private static boolean affectsScheduling(@Nullable PinRequest request, Pin pin) {
    return request != null
        && (pin.requests().size() > 1
            || !request.spec().origins().isEmpty()
            || request.spec().priority() != Priority.NORMAL);
  }

  /// Applies those of which a submission can be made, and refuses the others.
  public static <T> List<Outcome> submit(
      List<T> asked,
      Function<T, Submission> submission,
      Function<List<Submission>, List<Outcome>> apply) {
    Outcome[] outcomes = new Outcome[asked.size()];
    List<Submission> submissions = new ArrayList<>();
    List<Integer> places = new ArrayList<>();
    for (int i = 0; i < asked.size(); i++) {
      try {
        submissions.add(submission.apply(asked.get(i)));
        places.add(i);
      } catch (ProblemException e) {
        outcomes[i] = new Outcome.Refused(e.problem());
      }
    }
    List<Outcome> answers = apply.apply(submissions);
    for (int i = 0; i < answers.size(); i++) {
      outcomes[places.get(i)] = answers.get(i);
    }
    return List.of(outcomes);
  }
}
