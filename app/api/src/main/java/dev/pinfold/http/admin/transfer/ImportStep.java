package dev.pinfold.http.admin.transfer;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.http.exchange.Listed;
import dev.pinfold.http.exchange.Listed.Change;
import dev.pinfold.http.exchange.Listed.Wish;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.StoreFailures;
import dev.pinfold.pins.requests.ExistingRequests;
import dev.pinfold.pins.requests.PinImport;
import dev.pinfold.pins.service.AdmissionPreview;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.PinService.Imported;
import dev.pinfold.pins.service.Withdrawal;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies the entries of an import to the store, one batch at a time. Thread-safe.
final class ImportStep {

  private static final int ATTEMPTS_MAX = 8;
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(50);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);

  private final PinService service;
  private final PinStore store;
  private final Supplier<@Nullable Owner> owner;
  private final boolean dryRun;

  /// An import for an owner without requests need not look for them.
  private final boolean hadRequests;

  private final AdmissionPreview preview;
  private final Registry registry;
  private volatile @Nullable PinImport running;

  /// @param owner supplies the current state of the owner; null in a dry run if it does not exist
  ///   yet
  /// @param dryRun whether to leave the store unchanged
  ImportStep(
      PinService service,
      PinStore store,
      Registry registry,
      Supplier<@Nullable Owner> owner,
      boolean dryRun) {
    this.service = service;
    this.store = store;
    this.registry = registry;
    this.owner = owner;
    this.dryRun = dryRun;
    this.preview = service.preview();
    this.hadRequests = requests() > 0;
  }

  /// The effect of one entry.
  enum Effect {
    IMPORTED,
    REMOVED,
    /// The store already matched.
    UNCHANGED,
    /// The pin was changed locally and is left as it is.
    DIFFERENT,
    /// The pin was removed locally and stays removed.
    MISSING
  }

  /// @param refusal null if the entry succeeded
  record Result(Effect effect, @Nullable Outcome refusal) {

    static Result of(Effect effect) {
      return new Result(effect, null);
    }
  }

  /// Returns an entry's CID, which is used to apply entries for the same CID in order.
  static Cid cid(Listed entry) {
    return switch (entry) {
      case Wish wish -> wish.pin().cid();
      case Change change -> change.cid();
      case Listed.LeftOut _, Listed.Unusable _ ->
          throw new IllegalArgumentException("An entry without a pin: " + entry);
    };
  }

  /// Returns the number of the owner's requests.
  long requests() {
    Owner whose = owner.get();
    return whose == null
        ? 0
        : store.requestCounts(whose.number()).values().stream().mapToLong(Long::longValue).sum();
  }

  /// Assigns the import its number, before the first pin is applied.
  ///
  /// @return the actor name of the import; empty in a dry run
  String begin() {
    if (dryRun) {
      return "";
    }
    PinImport begun = PinImport.begin(registry, new SecureRandom());
    running = begun;
    return begun.name();
  }

  /// Applies pin and change entries.
  ///
  /// @return one result per entry, in order
  List<Result> apply(List<Listed> entries) throws InterruptedException {
    PinImport current = running;
    return current == null ? applyAll(entries) : current.call(() -> applyAll(entries));
  }

  private List<Result> applyAll(List<Listed> entries) throws InterruptedException {
    Result[] results = new Result[entries.size()];
    List<Integer> restored = new ArrayList<>();
    List<Integer> mirrored = new ArrayList<>();
    List<Integer> recreated = new ArrayList<>();
    List<Integer> wanted = new ArrayList<>();
    List<Integer> released = new ArrayList<>();
    Owner whose = owner.get();
    boolean readsRequests = dryRun || entries.stream().anyMatch(Change.class::isInstance);
    List<@Nullable Pin> pins =
        whose != null && (readsRequests || hadRequests)
            ? PinBatches.abridged(store, entries.stream().map(ImportStep::cid).toList())
            : Collections.nCopies(entries.size(), null);
    List<@Nullable PinRequest> present = present(readsRequests ? whose : null, pins);
    for (int i = 0; i < results.length; i++) {
      Pin pin = pins.get(i);
      switch (entries.get(i)) {
        case Wish wish
            when whose != null
                && ExistingRequests.cover(store, whose.number(), pin, wish.pin().spec()) ->
            results[i] = Result.of(Effect.UNCHANGED);
        case Wish wish ->
            (wish.form().knowsPeers() || !wish.pin().allocations().isEmpty() ? restored : wanted)
                .add(i);
        case Change change -> {
          Imported after = current(change.after());
          if (isSame(present.get(i), after)) {
            if (after != null && isMoved(change)) {
              mirrored.add(i);
            } else {
              results[i] = Result.of(Effect.UNCHANGED);
            }
          } else if (!isSame(present.get(i), current(change.before()))) {
            results[i] = Result.of(present.get(i) == null ? Effect.MISSING : Effect.DIFFERENT);
          } else if (after == null) {
            released.add(i);
          } else {
            (change.before() == null ? restored : mirrored).add(i);
            if (needsRemoval(present.get(i), after)) {
              recreated.add(i);
            }
          }
        }
        default -> throw new IllegalArgumentException("An entry without a pin");
      }
    }
    if (dryRun || whose == null) {
      restored.forEach(
          i -> results[i] = predict(whose, entries.get(i), present.get(i) != null, true));
      wanted.forEach(
          i -> results[i] = predict(whose, entries.get(i), present.get(i) != null, false));
      for (int i : released) {
        preview.release();
        results[i] = Result.of(Effect.REMOVED);
      }
      mirrored.forEach(
          i -> results[i] = predict(whose, entries.get(i), present.get(i) != null, true));
      return List.of(results);
    }
    run(
        restored,
        Effect.IMPORTED,
        results,
        places -> service.restore(whose, places.stream().map(i -> pin(entries.get(i))).toList()));
    run(
        wanted,
        Effect.IMPORTED,
        results,
        places -> service.want(whose, places.stream().map(i -> wish(entries.get(i))).toList()));
    Function<List<Integer>, List<Outcome>> release =
        places ->
            service.releaseExactly(
                whose,
                places.stream()
                    .map(i -> withdrawal(ImportStep.cid(entries.get(i)), present.get(i)))
                    .toList());
    run(released, Effect.REMOVED, results, release);
    run(recreated, Effect.REMOVED, results, release);
    recreated.removeIf(i -> results[i].equals(Result.of(Effect.REMOVED)));
    mirrored.removeAll(recreated);
    run(
        mirrored,
        Effect.IMPORTED,
        results,
        places -> service.mirror(whose, places.stream().map(i -> pin(entries.get(i))).toList()));
    return List.of(results);
  }

  /// Returns the result that a pin or change entry would have.
  ///
  /// @param replaces whether the entry replaces an existing request
  private Result predict(@Nullable Owner whose, Listed entry, boolean exists, boolean replaces) {
    AdmissionPreview.Verdict verdict = preview.want(whose, cid(entry), exists);
    Problem rejection = verdict.rejection();
    return new Result(
        replaces || verdict.isNew() ? Effect.IMPORTED : Effect.UNCHANGED,
        rejection == null ? null : new Outcome.Refused(rejection));
  }

  /// Returns whether the source has changed a pin's peers, which are not part of its spec.
  private static boolean isMoved(Change change) {
    Imported before = change.before();
    Imported after = change.after();
    return before != null && after != null && !before.allocations().equals(after.allocations());
  }

  /// Returns whether the source has removed a pin and created it again in a form to which the rules
  /// do not let a request change.
  private static boolean needsRemoval(@Nullable PinRequest here, Imported there) {
    return here != null
        && (here.spec().type() != there.spec().type()
            || (here.spec().mode() == PinMode.RECURSIVE && there.spec().mode() == PinMode.DIRECT));
  }

  private static Imported pin(Listed entry) {
    return switch (entry) {
      case Wish wish -> wish.pin();
      case Change(_, _, _, Imported after) when after != null -> after;
      default -> throw new IllegalArgumentException("An entry without a pin");
    };
  }

  /// Returns a request that applies only if no request exists, because the list has less
  /// information than an existing request.
  private static dev.pinfold.pins.service.Wish wish(Listed entry) {
    Imported pin = pin(entry);
    return new dev.pinfold.pins.service.Wish(pin.cid(), pin.spec(), true, null, 0L);
  }

  private static Withdrawal withdrawal(Cid cid, @Nullable PinRequest present) {
    return new Withdrawal(cid, null, null, present == null ? null : present.version());
  }

  /// Runs commands and retries those that the store could not apply.
  private static void run(
      List<Integer> places,
      Effect effect,
      Result[] results,
      Function<List<Integer>, List<Outcome>> command)
      throws InterruptedException {
    List<Integer> left = places;
    Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
    for (int attempt = 1; !left.isEmpty(); attempt++) {
      List<Integer> failed = new ArrayList<>();
      List<Outcome> outcomes = command.apply(left);
      for (int i = 0; i < outcomes.size(); i++) {
        int place = left.get(i);
        results[place] =
            switch (outcomes.get(i)) {
              case Outcome.Done _ -> Result.of(effect);
              case Outcome.Refused(Problem problem) when isThereAlready(problem) ->
                  Result.of(effect == Effect.IMPORTED ? Effect.UNCHANGED : Effect.DIFFERENT);
              case Outcome.Refused refusal -> {
                if (StoreFailures.isRetryable(refusal.problem())) {
                  failed.add(place);
                }
                yield new Result(effect, refusal);
              }
              case Outcome other -> new Result(effect, other);
            };
      }
      if (attempt == ATTEMPTS_MAX) {
        return;
      }
      left = failed;
      if (!failed.isEmpty()) {
        Thread.sleep(backoff.next());
      }
    }
  }

  private static boolean isThereAlready(Problem problem) {
    return problem.code().equals(ErrorCodes.VERSION_CONFLICT);
  }

  // ---- changes

  /// Returns the owner's keyed request on each pin, or null where it has none.
  private List<@Nullable PinRequest> present(@Nullable Owner whose, List<@Nullable Pin> pins) {
    List<@Nullable PinRequest> present = new ArrayList<>(pins.size());
    for (Pin pin : pins) {
      RequestRef ref = pin == null || whose == null ? null : pin.requests().keyed(whose.number());
      present.add(ref == null ? null : store.request(ref.id()));
    }
    return present;
  }

  /// The pin, unless it has expired.
  private @Nullable Imported current(@Nullable Imported pin) {
    Instant end = pin == null ? null : pin.spec().expireAt();
    return end == null || !service.confirmedClock().hasPassed(end) ? pin : null;
  }

  private static boolean isSame(@Nullable PinRequest here, @Nullable Imported there) {
    if (here == null || there == null) {
      return here == null && there == null;
    }
    return here.spec().equals(there.spec());
  }
}
