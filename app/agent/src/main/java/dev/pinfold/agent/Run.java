package dev.pinfold.agent;

import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.space.DiskBudget;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// One execution of one [Stage] of a [Task], on a thread of its own. Thread-safe.
final class Run implements DiskBudget.Fetch {

  /// Why a run was interrupted.
  enum Stop {
    /// The item is no longer wanted, or the agent is closing.
    CANCELLED,
    /// Other work has a better claim to the slot. The stage is queued again.
    PREEMPTED,
    /// It made no progress while other work was waiting. The attempt fails.
    STALLED,
    /// It made no progress, and the content backup may have the blocks. A restore is queued.
    DIVERTED,
    /// The disk has no space for the rest of the content. The attempt fails.
    NO_SPACE
  }

  /// How long the server's statement that an item is [WorkItem#fresh()] is relied on.
  private static final Duration FRESH_FOR = Duration.ofSeconds(5);

  final Task task;
  final Stage stage;

  /// The item at the start of the run.
  final WorkItem item;

  /// Whether the server has just stated that it knows of no pin of the CID on the daemon.
  final boolean fresh;

  private final long startedNanos = System.nanoTime();
  private volatile long progressNanos = startedNanos;
  private volatile long blocks;
  private volatile boolean blocked;
  private volatile @Nullable Stop stop;
  private volatile @Nullable Thread thread;
  private boolean ended;

  /// Whether the run has hashed all local blocks and found them intact. Used by the run's thread.
  boolean hashed;

  /// The bytes that the daemon has reported during a fetch. Used by the run's thread.
  long fetchedBytes;

  /// The size of the content, if the run has read it. Written before the run reports its result.
  volatile @Nullable Long sizeBytes;

  Run(Task task) {
    this.task = task;
    this.stage = task.stage;
    this.item = task.item;
    this.fresh = item.fresh() && startedNanos - task.offeredNanos < FRESH_FOR.toNanos();
  }

  void start(Runnable body) {
    Thread started = Thread.ofVirtual().name("pinfold-agent-work").unstarted(body);
    thread = started;
    started.start();
  }

  @Override
  public synchronized void outOfSpace() {
    if (stop == null) {
      stop(Stop.NO_SPACE);
    }
  }

  synchronized void stop(Stop reason) {
    stop = reason;
    Thread running = thread;
    if (running != null) {
      running.interrupt();
    }
  }

  /// Returns why the run was interrupted, or null if it was not.
  @Nullable Stop stopped() {
    return stop;
  }

  /// Records that the daemon now has this number of blocks.
  void progress(long total) {
    blocks = total;
    blocked = false;
    touch();
  }

  /// Records that the run is waiting for the daemon's garbage collection.
  void blocked() {
    blocked = true;
    touch();
  }

  @Override
  public void touch() {
    progressNanos = System.nanoTime();
  }

  /// Ends the progress reports. One that followed the result would replace it at the server.
  synchronized void end() {
    ended = true;
  }

  synchronized void unlessEnded(Runnable report) {
    if (!ended) {
      report.run();
    }
  }

  /// Returns the size of the root block once [RootPinner] has pinned it for this item, or 0.
  long rootBytes() {
    Task.Root root = task.root;
    return root != null && root.epoch() == item.epoch() ? root.bytes() : 0;
  }

  Duration age() {
    return Duration.ofNanos(System.nanoTime() - startedNanos);
  }

  /// Returns the time since the start or the last progress.
  Duration idle() {
    return Duration.ofNanos(System.nanoTime() - progressNanos);
  }

  /// Describes the progress for users.
  String describe() {
    long seconds = idle().toSeconds();
    String idle = seconds < 120 ? seconds + " s" : seconds / 60 + " min";
    if (blocked && seconds < 2) {
      return "waiting for the daemon's garbage collection";
    }
    String fetched = blocks + (blocks == 1 ? " block" : " blocks") + " fetched so far";
    return switch (stage) {
      case LOCAL -> "checking the daemon's local blocks";
      case SEARCH -> seconds < 1 ? "searching for a provider" : "no provider found for " + idle;
      case TRANSFER ->
          seconds < 2 ? fetched : fetched + "; no provider of the next block found for " + idle;
      case RESTORE -> "restoring from the content backup; segments done: " + blocks;
      case UNPIN -> "removing the pin";
    };
  }
}
