package dev.pinfold.pins.move;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.OperationPage;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An online migration of all pins from one store to another; the package comment lists its phases.
/// One thread works in bounded steps, and operator commands run between steps.
///
/// Progress is recorded in both registries. If the records differ, the higher epoch wins. For equal
/// epochs, the record in the source store wins.
///
/// Thread-safe.
public final class Move implements AutoCloseable {

  private static final Logger LOG = System.getLogger(Move.class.getName());

  private static final String ID = "current";
  private static final RecordTable<MoveState> STATE =
      RecordTable.of(RecordKind.MOVES, MoveState.class);

  /// Pins copied or compared per step.
  private static final int STEP_PINS = 500;

  /// The number of comparison passes with differences after which the move pauses.
  private static final int PASSES_MAX = 5;

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

  /// Covers operations that were in flight during the last copy and so have earlier timestamps.
  private static final Duration OVERLAP = Duration.ofSeconds(10);

  /// Changes without a pin among them after which the number is recorded all the same.
  private static final long NUMBERS_OFF_RECORD = 100_000;

  private final Backend from;
  private final Backend to;
  private final Serving serving;
  private final Clock clock;
  private final Thread thread;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final ReentrantLock lock = new ReentrantLock(true);

  // Replaced under the lock only.
  private volatile Follower follower;
  private volatile MoveState state;
  private volatile @Nullable Problem failure;

  /// Consecutive passes in which pins differed.
  @GuardedBy("lock")
  private int passes;

  /// True if the second registry lacks what the first has.
  @GuardedBy("lock")
  private boolean owed;

  /// Earliest time of the next copy or comparison, by the monotonic clock.
  @GuardedBy("lock")
  private long notBefore = System.nanoTime();

  private volatile double perSecond;

  /// The running bulk load of the target, or null.
  @GuardedBy("lock")
  private @Nullable BulkCopy bulk;

  /// Whether the target may offer a bulk load that has not been opened.
  @GuardedBy("lock")
  private boolean mayLoad = true;

  private Move(Backend from, Backend to, Serving serving, Clock clock, MoveState state) {
    this.from = from;
    this.to = to;
    this.serving = serving;
    this.clock = clock;
    this.state = state;
    this.follower = follower(state);
    this.thread =
        Thread.ofPlatform().name("move").daemon().unstarted(Threads.restarting(this::run));
  }

  /// The recorded state of a move from or to a store, or null.
  static @Nullable MoveState onRecord(Registry registry) {
    return STATE.get(registry, ID);
  }

  /// The valid one of two records of a move.
  static MoveState latest(MoveState ofFrom, @Nullable MoveState ofTo) {
    return ofTo != null && ofTo.epoch() > ofFrom.epoch() ? ofTo : ofFrom;
  }

  /// Begins to move all pins from the store that serves to an empty one.
  ///
  /// @param rate the most pins copied or compared per second; 0 for no limit
  /// @throws ProblemException `move_under_way`, `target_not_empty`
  static Move begin(Backend to, Serving serving, int rate, Clock clock) {
    Backend from = serving.now();
    checkIdle(from, to);
    checkEmpty(from, to);
    MoveState state =
        MoveState.begin(from.name(), to.name(), from.pins().lastChange(), rate, clock.instant());
    STATE.put(from.registry(), ID, state);
    STATE.put(to.registry(), ID, state);
    return start(new Move(from, to, serving, clock, state));
  }

  /// Checks that neither store is part of a move in progress.
  ///
  /// @throws ProblemException `move_under_way`
  static void checkIdle(Backend from, Backend to) {
    for (Backend backend : List.of(from, to)) {
      MoveState before = onRecord(backend.registry());
      if (before != null && !before.phase().isOver()) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.MOVE_UNDER_WAY,
                    "another migration is in progress; finalise or abort it first")
                .with("from", before.from())
                .with("to", before.to())
                .with("phase", before.phase().word()));
      }
    }
  }

  /// Checks that a store has no pins except those of an earlier move between the two, which is
  /// brought up to date.
  ///
  /// @throws ProblemException `target_not_empty`
  static void checkEmpty(Backend from, Backend to) {
    MoveState before = onRecord(to.registry());
    boolean known =
        before != null && Set.of(before.from(), before.to()).equals(Set.of(from.name(), to.name()));
    long pins = to.pins().pinCount();
    if (pins > 0 && !known) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.TARGET_NOT_EMPTY,
                  "the target store already contains pins; empty it or choose another store")
              .with("store", to.name())
              .with("pins", pins));
    }
  }

  /// Resumes a recorded move.
  ///
  /// @param state the valid one of the two records, see [#latest]
  static Move resume(Backend from, Backend to, Serving serving, Clock clock, MoveState state) {
    // A crash may have come between the two records.
    STATE.put(to.registry(), ID, state);
    STATE.put(from.registry(), ID, state);
    serving.serve(state.serving().equals(to.name()) ? to : from);
    return start(new Move(from, to, serving, clock, state));
  }

  private static Move start(Move move) {
    move.thread.start();
    return move;
  }

  private Follower follower(MoveState of) {
    return of.phase() == Phase.SOAKING
        ? new Follower(to.pins(), from.pins(), of.number())
        : new Follower(from.pins(), to.pins(), of.number());
  }

  // ---- commands

  /// Progress of the move.
  public MoveStatus status() {
    MoveState now = state;
    return new MoveStatus(
        now,
        serving.now().pins().pinCount(),
        perSecond,
        now.phase().isOver() || follower.isAtEnd(),
        failure);
  }

  /// Pauses copying and comparing. Changes are still replicated, so that a long pause loses
  /// nothing.
  public void pause() {
    change(now -> now.withPaused(true));
  }

  /// Resumes after a pause.
  public void proceed() {
    change(now -> now.withPaused(false));
  }

  /// Limits the speed.
  ///
  /// @param rate the most pins copied or compared per second; 0 for no limit
  public void limit(int rate) {
    change(now -> now.withRate(rate));
  }

  /// Switches to the other store. Requests wait meanwhile.
  ///
  /// @throws ProblemException `move_not_ready`
  public void switchOver() {
    turn(Phase.READY, from, to, Phase.SOAKING);
  }

  /// Switches back to the first store, with all changes since the switch.
  ///
  /// @throws ProblemException `move_not_ready`
  public void back() {
    turn(Phase.SOAKING, to, from, Phase.READY);
  }

  /// Ends the move: from now on there is no way back.
  ///
  /// @throws ProblemException `move_not_ready`
  public void finalise() {
    end(Phase.FINALISED, Phase.SOAKING);
  }

  /// Aborts the move before the switch. Copied pins stay in the other store.
  ///
  /// @throws ProblemException `move_not_ready`
  public void abort() {
    end(Phase.ABORTED, Phase.COPYING, Phase.CATCHING_UP, Phase.VERIFYING, Phase.READY);
  }

  private void change(UnaryOperator<MoveState> how) {
    lock.lock();
    try {
      save(how.apply(state));
    } finally {
      lock.unlock();
    }
  }

  private void end(Phase next, Phase... allowed) {
    lock.lock();
    try {
      require(allowed);
      saveInBoth(state.with(next));
      failure = null;
      closeBulk();
    } finally {
      lock.unlock();
    }
  }

  private void require(Phase... allowed) {
    List<Phase> phases = List.of(allowed);
    if (!phases.contains(state.phase())) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.MOVE_NOT_READY,
                  "this command is not allowed in the current migration phase")
              .with("phase", state.phase().word())
              .with("allowed", phases.stream().map(Phase::word).toList()));
    }
  }

  private void turn(Phase when, Backend leaves, Backend comes, Phase next) {
    lock.lock();
    try {
      require(when);
      RecordKind.clearOmitted(comes.registry());
      try (RecordCopy records = new RecordCopy(leaves, comes, clock, follower::catchUp)) {
        // Nearly everything is copied before the gate is closed.
        records.copyAll();
        bringOperations(leaves.pins(), comes.pins());
        records.catchUp();
        serving.gate().close();
        try {
          follower.catchUp();
          bringOperations(leaves.pins(), comes.pins());
          records.finish();
          decide(state.switched(next, comes.pins().lastChange()));
          serving.switchTo(comes, state.number());
        } finally {
          serving.gate().open();
        }
      }
      follower = follower(state);
      failure = null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED, ErrorCodes.CANCELLED, "the store switch was interrupted"),
          e);
    } finally {
      lock.unlock();
    }
  }

  /// Records that the other store serves. Once begun, this must complete: while the record is
  /// uncertain, nobody may write.
  @GuardedBy("lock")
  private void decide(MoveState next) throws InterruptedException {
    boolean decided = false;
    while (!decided) {
      try {
        STATE.put(from.registry(), ID, next);
        decided = true;
      } catch (ProblemException e) {
        failure = e.problem();
        LOG.log(Logger.Level.WARNING, "cannot record the store switch; retrying", e);
        if (closing.await(PAUSE_AFTER_FAILURE.toMillis(), TimeUnit.MILLISECONDS)) {
          throw e;
        }
      }
    }
    state = next;
    owed = true;
  }

  private void bringOperations(MovablePinStore leaves, MovablePinStore comes) {
    Instant now = clock.instant();
    Instant since =
        state.operations().equals(Instant.EPOCH)
            ? Instant.EPOCH
            : state.operations().minus(OVERLAP);
    String token = null;
    do {
      OperationPage page = leaves.operations(since, STEP_PINS, token);
      comes.installOperations(page.operations());
      token = page.next();
    } while (token != null);
    state = state.withOperations(now);
  }

  // ---- the work

  private void run() {
    while (closing.getCount() > 0) {
      Duration wait;
      lock.lock();
      try {
        long began = System.nanoTime();
        wait = step(began);
        failure = null;
      } catch (ProblemException e) {
        failure = e.problem();
        LOG.log(Logger.Level.WARNING, "a migration step failed and will be retried", e);
        wait = PAUSE_AFTER_FAILURE;
      } finally {
        lock.unlock();
      }
      pause(wait);
    }
  }

  private void pause(Duration wait) {
    try {
      closing.await(wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      closing.countDown();
    }
  }

  /// Does one step of the present phase.
  ///
  /// @return the wait before the next step
  @GuardedBy("lock")
  private Duration step(long began) {
    MoveState before = state;
    if (before.phase().isOver()) {
      return PAUSE_AFTER_FAILURE;
    }
    if (owed) {
      STATE.put(to.registry(), ID, before);
      owed = false;
    }
    long end = leaving().lastChange();
    // A bulk load must be the only writer of its target.
    BulkCopy loading = before.phase() == Phase.COPYING ? bulk() : null;
    boolean busy = loading == null && follow() > 0;
    int pins = 0;
    if (!before.paused() && began - notBefore >= 0) {
      switch (before.phase()) {
        case COPYING -> {
          pins = loading == null ? copy() : load(loading);
          busy = true;
        }
        case CATCHING_UP -> {
          if (follower.number() >= end) {
            save(state.with(Phase.VERIFYING).withCompared("", 0, 0));
          }
        }
        case VERIFYING -> pins = compare();
        case READY, SOAKING, FINALISED, ABORTED -> {}
      }
    }
    if (pins == 0) {
      if (busy || state.phase() != before.phase()) {
        return Duration.ZERO;
      }
      long until = notBefore - System.nanoTime();
      return until > 0 && until < PAUSE.toNanos() ? Duration.ofNanos(until) : PAUSE;
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    double least = state.rate() > 0 ? (double) pins / state.rate() : 0;
    perSecond = 0.9 * perSecond + 0.1 * pins / Math.max(seconds, least);
    // Changes are replicated meanwhile.
    notBefore = began + (long) (1e9 * least);
    return Duration.ZERO;
  }

  /// The store whose changes are replicated.
  private MovablePinStore leaving() {
    return state.phase() == Phase.SOAKING ? to.pins() : from.pins();
  }

  /// @return the number of changed pins
  @GuardedBy("lock")
  private int follow() {
    try {
      int pins = follower.step();
      // Recording each number would be a change itself where the registry lies beside the pins.
      if (pins > 0 || follower.number() - state.number() > NUMBERS_OFF_RECORD) {
        save(state.withNumber(follower.number()));
      }
      return pins;
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.CHANGES_GONE) || state.phase() == Phase.SOAKING) {
        throw e;
      }
      // The follower lagged beyond the feed's retention, so copy all pins again. The comparison
      // finds the pins that were removed in the meantime.
      save(state.with(Phase.COPYING).withNumber(from.pins().lastChange()));
      follower = follower(state);
      return 0;
    }
  }

  @GuardedBy("lock")
  private @Nullable BulkCopy bulk() {
    if (mayLoad) {
      BulkLoad load = to.pins().bulkLoad();
      bulk = load == null ? null : new BulkCopy(from.pins(), load, state.started());
      mayLoad = false;
    }
    return bulk;
  }

  /// @return the number of pins read from the source
  @GuardedBy("lock")
  private int load(BulkCopy loading) {
    boolean failed = true;
    try {
      int pins = 0;
      if (loading.isReading()) {
        pins = loading.read(stepPins());
        // The cursor stays at the start, for an ordinary copy if the load is lost.
        save(state.withCopied("", loading.copied() - state.copied()));
      } else if (!loading.write()) {
        closeBulk();
        if (loading.isOwn()) {
          save(state.with(Phase.CATCHING_UP));
        }
      }
      failed = false;
      return pins;
    } finally {
      if (failed) {
        mayLoad = true;
        closeBulk();
      }
    }
  }

  @GuardedBy("lock")
  private void closeBulk() {
    BulkCopy open = bulk;
    bulk = null;
    if (open != null) {
      open.close();
    }
  }

  @GuardedBy("lock")
  private int copy() {
    List<Pin> page = page(from.pins(), state.cursor(), stepPins());
    if (page.isEmpty()) {
      save(state.with(Phase.CATCHING_UP));
      return 0;
    }
    AtomicInteger copied = new AtomicInteger();
    PinBatches.forEachImage(
        from.pins(),
        page,
        PinImage.EVENTS_MAX,
        images -> {
          to.pins().install(images);
          copied.addAndGet(images.size());
        });
    save(state.withCopied(page.getLast().cid().toString(), copied.get()));
    return page.size();
  }

  private static List<Pin> page(PinStore store, String cursor, int max) {
    return PinBatches.page(store, cursor.isEmpty() ? null : Cid.parse(cursor), max);
  }

  /// At most the work of a second.
  private int stepPins() {
    int rate = state.rate();
    return rate == 0 ? STEP_PINS : Math.min(STEP_PINS, rate);
  }

  /// The pins of the source are compared first, then those of the target, which may have no others.
  private static final String SECOND = "+";

  @GuardedBy("lock")
  private int compare() {
    String cursor = state.cursor();
    boolean second = cursor.startsWith(SECOND);
    PinStore walked = second ? to.pins() : from.pins();
    List<Pin> page = page(walked, second ? cursor.substring(1) : cursor, stepPins());
    if (page.isEmpty()) {
      endPass(second);
      return 0;
    }
    List<Cid> differing = new Comparison(from.pins(), to.pins(), follower).differing(page);
    for (Cid cid : differing) {
      LOG.log(
          Logger.Level.INFO,
          "pin {0} differs between the stores and is copied again: source {1}, target {2}",
          cid,
          from.pins().pin(cid),
          to.pins().pin(cid));
    }
    follower.bring(differing);
    String last = page.getLast().cid().toString();
    save(
        state
            .withNumber(follower.number())
            .withCompared(
                second ? SECOND + last : last,
                state.compared() + page.size(),
                state.differing() + differing.size()));
    return page.size();
  }

  @GuardedBy("lock")
  private void endPass(boolean second) {
    if (!second) {
      save(state.withCompared(SECOND, state.compared(), state.differing()));
    } else if (state.differing() == 0) {
      bringOperations(from.pins(), to.pins());
      saveInBoth(state.with(Phase.READY));
    } else if (++passes < PASSES_MAX) {
      LOG.log(
          Logger.Level.WARNING,
          "{0} pins differed and were copied again; starting another comparison pass",
          state.differing());
      save(state.withCompared("", 0, 0));
    } else {
      LOG.log(
          Logger.Level.ERROR,
          "{0} pins still differ after repeated copying; another process is writing to store {1}."
              + " The migration is paused. Stop that process, then resume or abort the migration",
          state.differing(),
          to.name());
      passes = 0;
      save(state.withCompared("", 0, state.differing()).withPaused(true));
    }
  }

  // ---- the record

  private void save(MoveState next) {
    STATE.put(from.registry(), ID, next);
    state = next;
  }

  /// The record of the store where the move began decides, so it is written first.
  private void saveInBoth(MoveState next) {
    save(next);
    STATE.put(to.registry(), ID, next);
  }

  /// Stops; a later [#resume] goes on.
  @Override
  public void close() {
    closing.countDown();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    lock.lock();
    try {
      closeBulk();
    } finally {
      lock.unlock();
    }
  }
}
