package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.protocol.WorkItem.Action;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.content.http.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The agent's scheduler: queues work items in the [Lane] of their [Stage], and starts a [Run]
/// whenever a lane has a free slot. Thread-safe.
///
/// Invariants:
/// 1. A CID has at most one task, so no two operations on one CID overlap.
/// 2. A task is either queued in exactly one lane or has a run.
/// 3. Of two items for a CID, the one with the later epoch wins.
/// 4. An unpin neither outlives [#unpinLifetime] nor waits across an outage of the daemon. The
///    server allowed it because of other replicas, and checks those again when it repeats the item.
final class WorkTable {

  /// Enough for [LocalPins] to fill further batches while others are in flight.
  private static final int LOCAL_SLOTS = 8 * LocalPins.BATCH_MAX;

  /// A search costs the daemon little, and may last minutes.
  private static final int SEARCHES_PER_TRANSFER = 12;

  /// Each restore keeps a segment of the backup in memory.
  private static final int RESTORE_SLOTS = 4;

  /// The most restores in one attempt. Each waits twice as long for the network as the previous
  /// one.
  private static final int RESTORES_MAX = 3;

  private static final int DOUBLINGS_MAX = 10;
  private static final Duration LULL_POLL = Duration.ofMillis(5);

  /// An unpin of this age is waiting for the daemon's pin lock, where cancelling it is reliable. A
  /// younger one could still take effect after the next item has started.
  private static final Duration UNPIN_BLOCKED_AFTER = Duration.ofSeconds(5);

  private final int capacity;
  private final Duration unpinLifetime;
  private final Consumer<Run> worker;
  private final Lane local = new Lane(LOCAL_SLOTS);
  private final Lane searches;
  private final Lane transfers;
  private final Lane restores = new Lane(RESTORE_SLOTS);
  private final Lane unpins;
  private final List<Lane> lanes;
  private final Map<String, Task> tasks = new HashMap<>();

  /// Includes runs that were stopped and have lost their slot, but whose threads have not ended.
  private final Set<Run> runs = new LinkedHashSet<>();

  private long sequence;
  private boolean daemonUp;
  private boolean open;
  private List<Lane> paused = List.of();
  private boolean closed;

  /// @param worker executes a run, and must finish it with [#end] or [#requeue]
  WorkTable(AgentOptions.Limits limits, Duration unpinLifetime, Consumer<Run> worker) {
    this.unpinLifetime = unpinLifetime;
    this.capacity = limits.queuedItems();
    this.worker = worker;
    this.searches = new Lane(SEARCHES_PER_TRANSFER * limits.pins());
    this.transfers = new Lane(limits.pins());
    this.unpins = new Lane(limits.unpins());
    this.lanes = List.of(local, searches, transfers, restores, unpins);
  }

  private Lane lane(Stage stage) {
    return switch (stage) {
      case LOCAL -> local;
      case SEARCH -> searches;
      case TRANSFER -> transfers;
      case RESTORE -> restores;
      case UNPIN -> unpins;
    };
  }

  /// Allows the start of runs while the daemon is up and is not collecting garbage.
  synchronized void daemonChanged(boolean up, boolean collecting) {
    if (!up || !daemonUp) {
      dropUnpins(_ -> true);
      // A crash can leave empty or partial files of the blocks that were just fetched.
      for (Task task : tasks.values()) {
        if (task.run != null || task.stage != Stage.LOCAL) {
          task.check = true;
        }
      }
    }
    daemonUp = up;
    open = up && !collecting;
    dispatch();
  }

  synchronized void dropExpiredUnpins() {
    dropUnpins(this::isExpired);
    // These have a later item waiting, and would remove the pin that it may want.
    for (Run run : unpins.running()) {
      if (run.task.next != null && run.age().compareTo(UNPIN_BLOCKED_AFTER) >= 0) {
        stop(run, Run.Stop.CANCELLED);
      }
    }
    dispatch();
  }

  private boolean isExpired(Task task) {
    return System.nanoTime() - task.offeredNanos >= unpinLifetime.toNanos();
  }

  private void dropUnpins(Predicate<Task> selected) {
    List<Task> dropped =
        tasks.values().stream()
            .filter(task -> task.latest().action() == Action.UNPIN && selected.test(task))
            .toList();
    dropped.forEach(this::drop);
  }

  private void drop(Task task) {
    task.next = null;
    if (task.run == null) {
      lane(task.stage).dequeue(task);
      tasks.remove(task.item.cid());
    } else {
      stop(task.run, Run.Stop.CANCELLED);
    }
  }

  /// Permanently stops starting runs. Those in progress continue.
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  /// Drops all waiting items. Runs in progress continue.
  synchronized void dropWaiting() {
    lanes.forEach(Lane::clearQueue);
    tasks.values().removeIf(task -> task.run == null);
    tasks.values().forEach(task -> task.next = null);
    notifyAll();
  }

  /// Waits until the table is open and not full, and returns the number of free places; 0 once it
  /// is closed.
  synchronized int awaitRoom() throws InterruptedException {
    while (!closed && (!open || waiting() >= capacity)) {
      wait();
    }
    return closed ? 0 : capacity - waiting();
  }

  /// Adds an item. Returns false if the table is full, or already has this item or a later one.
  synchronized boolean offer(WorkItem item) {
    Task task = tasks.get(item.cid());
    if (task == null) {
      if (waiting() >= capacity) {
        return false;
      }
      task = new Task(item, sequence++);
      tasks.put(item.cid(), task);
      lane(task.stage).enqueue(task);
    } else if (!update(task, item)) {
      return false;
    }
    task.offeredNanos = System.nanoTime();
    // A conversion fails until a missing root block is repaired.
    if (item.check() || (item.narrow() && item.attempts() > 0)) {
      task.check = true;
    }
    dispatch();
    return true;
  }

  /// An item of the same epoch may bring new origins or a higher priority.
  private boolean update(Task task, WorkItem item) {
    WorkItem latest = task.latest();
    if (item.epoch() < latest.epoch() || item.equals(latest)) {
      return false;
    }
    Run run = task.run;
    if (run == null) {
      lane(task.stage).dequeue(task);
      task.stage = item.epoch() == latest.epoch() ? task.stage : Stage.first(item);
      task.item = item;
      lane(task.stage).enqueue(task);
    } else if (item.epoch() == task.item.epoch() && item.action() == task.item.action()) {
      task.item = item;
    } else {
      task.next = item;
      if (task.item.action() == Action.PIN && cancels(item, run)) {
        stop(run, Run.Stop.CANCELLED);
      }
    }
    return true;
  }

  /// Returns whether an item of a later epoch must not wait for a running pin. A fetch without a
  /// source lasts until it stalls.
  private static boolean cancels(WorkItem item, Run run) {
    boolean fetching = run.stage == Stage.SEARCH || run.stage == Stage.TRANSFER;
    boolean narrower = run.item.recursive() && !item.recursive();
    return item.action() == Action.UNPIN
        || (fetching && (item.offline() || item.rootFirst() || narrower));
  }

  private void dispatch() {
    for (Lane lane : lanes) {
      for (Task task; lane.hasFreeSlot() && (task = next(lane)) != null; ) {
        if (task.stage == Stage.UNPIN && isExpired(task)) {
          drop(task);
          continue;
        }
        Run run = lane.occupy(task);
        task.run = run;
        runs.add(run);
        run.start(() -> worker.accept(run));
      }
    }
    notifyAll();
  }

  private @Nullable Task next(Lane lane) {
    return open && !closed && !paused.contains(lane) ? lane.next() : null;
  }

  private void stop(Run run, Run.Stop reason) {
    lane(run.stage).release(run);
    run.stop(reason);
  }

  /// Finishes a run whose item needs no further work.
  synchronized void end(Run run) {
    finish(run, null);
  }

  /// Finishes a run, and queues its item for a stage.
  synchronized void requeue(Run run, Stage stage) {
    finish(run, stage);
  }

  private void finish(Run run, @Nullable Stage stage) {
    Task task = run.task;
    lane(run.stage).release(run);
    runs.remove(run);
    task.run = null;
    if (task.next != null) {
      task.item = task.next;
      task.restores.set(0);
      task.next = null;
      task.stage = Stage.first(task.item);
      lane(task.stage).enqueue(task);
    } else if (stage != null && run.stopped() != Run.Stop.CANCELLED) {
      task.stage = stage;
      lane(stage).enqueue(task);
    } else {
      tasks.remove(task.item.cid());
    }
    dispatch();
  }

  /// Counts an outage of the daemon during a run, and returns the total for its task.
  synchronized int countOutage(Run run) {
    return ++run.task.outages;
  }

  /// Takes slots from searches and transfers in favour of waiting items.
  ///
  /// @param slice how long a first attempt may go without progress while others wait. It doubles
  ///   with each failed attempt, so content that is slow to find is found eventually.
  synchronized void rebalance(Duration slice) {
    for (Lane lane : List.of(searches, transfers)) {
      divertStalled(lane, slice.dividedBy(2));
      // Runs that start below are not candidates, which bounds the loop.
      List<Run> candidates = new ArrayList<>(lane.running());
      for (Task waiter;
          (waiter = next(lane)) != null && evictOne(lane, waiter.item, candidates, slice); ) {
        dispatch();
      }
    }
  }

  private void divertStalled(Lane lane, Duration patience) {
    for (Run run : List.copyOf(lane.running())) {
      int done = run.task.restores.get();
      if (run.task.item.backup() != WorkItem.Backup.NONE
          && done < RESTORES_MAX
          && run.idle().compareTo(patience.multipliedBy(1L << done)) >= 0) {
        stop(run, Run.Stop.DIVERTED);
        dispatch();
      }
    }
  }

  private boolean evictOne(Lane lane, WorkItem waiter, List<Run> candidates, Duration slice) {
    for (Run run : candidates) {
      Duration idle = run.idle();
      int doublings = Math.min(run.item.attempts(), DOUBLINGS_MAX);
      boolean expired = idle.compareTo(slice.multipliedBy(1L << doublings)) >= 0;
      if (expired || (waiter.attempts() == 0 && idle.compareTo(slice) >= 0)) {
        stop(run, expired ? Run.Stop.STALLED : Run.Stop.PREEMPTED);
        return candidates.remove(run);
      }
    }
    // The youngest run loses the least work.
    for (Run run : candidates.reversed()) {
      if (lane.outranks(waiter, run)) {
        stop(run, Run.Stop.PREEMPTED);
        return candidates.remove(run);
      }
    }
    return false;
  }

  synchronized boolean has(String cid) {
    return tasks.containsKey(cid);
  }

  /// Returns the latest version of a run's item, which may have more origins than at its start.
  synchronized WorkItem current(Run run) {
    return run.task.item;
  }

  /// Returns the runs that have not been stopped.
  synchronized List<Run> running() {
    return runs.stream().filter(run -> run.stopped() == null).toList();
  }

  /// Waits while several items are in progress that usually finish within milliseconds. A single
  /// one does not count, because it may be the one whose result the caller is handling.
  void awaitLull(Duration timeout) throws InterruptedException {
    Deadline deadline = Deadline.in(timeout);
    // Polls, because a notification for each finished item would cost more.
    while (quickRuns() > 1 && !deadline.passed()) {
      Thread.sleep(LULL_POLL);
    }
  }

  private synchronized int quickRuns() {
    return local.size() + unpins.size();
  }

  synchronized Heartbeat.InFlight inFlight(int unacknowledged) {
    int unpinning = (int) runs.stream().filter(run -> run.stage == Stage.UNPIN).count();
    return new Heartbeat.InFlight(waiting(), runs.size() - unpinning, unpinning, unacknowledged);
  }

  /// Waits until nothing is running. Returns false on timeout.
  synchronized boolean awaitIdle(Duration timeout) throws InterruptedException {
    Deadline deadline = Deadline.in(timeout);
    while (!runs.isEmpty() && !deadline.passed()) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
    }
    return runs.isEmpty();
  }

  /// Starts no further pin or unpin, and waits for the running ones. Returns false on timeout.
  synchronized boolean pauseTransfers(Duration timeout) throws InterruptedException {
    Deadline deadline = Deadline.in(timeout);
    if (!pause(List.of(transfers, restores), deadline)) {
      return false;
    }
    // A search can wait for minutes, and the collection would remove the root that it finds.
    List.copyOf(searches.running()).forEach(run -> stop(run, Run.Stop.PREEMPTED));
    // A local pin would fetch the blocks that a collection removes after their check.
    return pause(lanes, deadline);
  }

  private synchronized boolean pause(List<Lane> selected, Deadline deadline)
      throws InterruptedException {
    paused = selected;
    while (selected.stream().anyMatch(lane -> lane.size() > 0)) {
      if (deadline.passed()) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
    }
    return true;
  }

  synchronized boolean allowsLocalPins() {
    return !paused.contains(local);
  }

  synchronized void resumeTransfers() {
    paused = List.of();
    dispatch();
  }

  synchronized void cancelAll() {
    runs.forEach(run -> stop(run, Run.Stop.CANCELLED));
  }

  private int waiting() {
    return tasks.size() - runs.size();
  }
}
