package dev.pinfold.volumes.replica;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.spec.ReplicaSpec;
import dev.pinfold.volumes.spec.ShardSpec;
import dev.pinfold.volumes.spec.VolumesSpec;
import dev.pinfold.volumes.tool.FailureType;
import dev.pinfold.volumes.tool.Host;
import dev.pinfold.volumes.tool.Snapshot;
import dev.pinfold.volumes.tool.Tool;
import dev.pinfold.volumes.tool.Zfs;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps every replica of every shard up to date on its schedule, until it is closed.
///
/// Each replica has its own thread, so a failing or slow replica does not delay the others.
/// Failures are retried with capped exponential backoff. This includes failures that need an
/// operator, so replication resumes automatically once they are resolved.
///
/// Before sending a shard, it takes a snapshot if the newest one is older than the replica's
/// interval and there are new commits. These `replica_...` snapshots are not checkpoints, and are
/// destroyed once a newer one is sent. A replica can thus follow every second without affecting
/// checkpoint retention.
///
/// Safe for use by many threads.
public final class Replicator implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);

  private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
  private static final Duration PAUSE_MAX = Duration.ofMinutes(5);

  /// How long [#close] waits for a command that it cannot end.
  private static final Duration CLOSING = Duration.ofSeconds(30);

  private record Key(String replica, String shard) {}

  private final VolumesSpec spec;
  private final SnapshotMaker maker;
  private final UnaryOperator<List<Snapshot>> goes;
  private final Clock clock;
  private final Zfs here = new Zfs(new Tool(Host.HERE));
  private final Map<Key, ReplicaStatus> statuses = new ConcurrentHashMap<>();
  private final Map<String, Replication> running = new ConcurrentHashMap<>();
  private final Map<String, Object> making = new ConcurrentHashMap<>();
  private final Map<String, PeriodicTask> tasks = new ConcurrentHashMap<>();

  private volatile boolean closed;

  /// @param goes of all snapshots of a target, in order, which are not to be kept there; what is
  ///     held, and the newest, is kept whatever it says
  public Replicator(
      VolumesSpec spec, SnapshotMaker maker, UnaryOperator<List<Snapshot>> goes, Clock clock) {
    this.spec = spec;
    this.maker = maker;
    this.goes = goes;
    this.clock = clock;
    for (ReplicaSpec replica : spec.replicas()) {
      for (ShardSpec shard : spec.shards().values()) {
        statuses.put(
            new Key(replica.name(), shard.name()),
            ReplicaStatus.none(replica.name(), shard.name()));
      }
    }
  }

  /// Begins. Returns at once.
  public synchronized void start() {
    for (ReplicaSpec replica : spec.replicas()) {
      // A platform thread, because pipe reads would pin a virtual thread.
      PeriodicTask task =
          new PeriodicTask("replication-" + replica.name(), () -> follow(replica), PAUSE_MAX);
      tasks.put(replica.name(), task);
      task.start();
    }
  }

  /// How all replicas of all shards do.
  public List<ReplicaStatus> statuses() {
    List<ReplicaStatus> all = new ArrayList<>();
    for (ReplicaSpec replica : spec.replicas()) {
      for (ShardSpec shard : spec.shards().values()) {
        all.add(status(new Key(replica.name(), shard.name())));
      }
    }
    return all;
  }

  private ReplicaStatus status(Key key) {
    return statuses.getOrDefault(key, ReplicaStatus.none(key.replica(), key.shard()));
  }

  /// Replicates once, and returns the delay before the next round.
  private Duration follow(ReplicaSpec replica) {
    long begun = System.nanoTime();
    int failures = once(replica);
    Duration wait = replica.every().minusNanos(System.nanoTime() - begun);
    return failures == 0 ? wait : max(wait, Backoff.delay(PAUSE_MIN, PAUSE_MAX, failures - 1));
  }

  private static Duration max(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  /// Retries failed replications immediately, skipping the backoff.
  public void retry() {
    tasks.values().forEach(PeriodicTask::wake);
  }

  /// Brings all shards to one replica.
  ///
  /// @return how often in a row the shard that fares worst has failed
  private int once(ReplicaSpec replica) {
    int failures = 0;
    for (ShardSpec shard : spec.shards().values()) {
      if (closed) {
        break;
      }
      Key key = new Key(replica.name(), shard.name());
      try {
        replicate(replica, shard, Progress.NONE);
      } catch (ProblemException e) {
        failed(key, e.problem(), e);
      } catch (RuntimeException e) {
        // An internal error in one round must not stop replication permanently.
        failed(
            key,
            Problem.of(
                    Problem.Kind.INTERNAL,
                    ErrorCodes.REPLICATION_DEFECT,
                    "internal error during replication")
                .with("why", String.valueOf(e.getMessage())),
            e);
      }
      failures = Math.max(failures, status(key).failures());
    }
    return failures;
  }

  private void failed(Key key, Problem problem, RuntimeException cause) {
    if (closed) {
      return;
    }
    change(key, status -> status.failed(problem));
    if (problem.kind() == Problem.Kind.INTERNAL) {
      LOG.error("replication failed replica={} shard={}", key.replica(), key.shard(), cause);
    } else {
      LOG.warn(
          "replication failed replica={} shard={} failures={} problem={}",
          key.replica(),
          key.shard(),
          status(key).failures(),
          cause.getMessage());
    }
  }

  private void change(Key key, UnaryOperator<ReplicaStatus> change) {
    statuses.computeIfPresent(key, (_, status) -> change.apply(status));
  }

  /// Brings one shard to one replica, now.
  ///
  /// @throws ProblemException as [Replication#run]
  public Outcome replicate(ReplicaSpec replica, ShardSpec shard, Progress progress) {
    Key key = new Key(replica.name(), shard.name());
    Side source = new Side(here, spec.dataset(shard));
    Side target = target(replica, shard);
    Instant before = clock.instant();
    boolean current = freshen(replica, shard, source);
    Replication replication =
        new Replication(
            replica.name(),
            source,
            target,
            replica.rate(),
            new Progress() {
              @Override
              public void step(String host, String command) {
                progress.step(host, command);
              }

              @Override
              public void sent(long bytes, long total) {
                change(key, status -> status.sending(Math.max(0, total - bytes)));
                progress.sent(bytes, total);
              }
            });
    running.put(replica.name(), replication);
    try {
      if (closed) {
        replication.cancel();
      }
      Outcome outcome = replication.run();
      Snapshot last = outcome.last();
      change(
          key,
          status -> status.done(current ? before : last == null ? null : last.creation(), outcome));
      Replication.prune(source);
      Replication.prune(target);
      Replication.prune(target, goes);
      return outcome;
    } finally {
      running.remove(replica.name());
    }
  }

  /// The side that receives a shard.
  public static Side target(ReplicaSpec replica, ShardSpec shard) {
    return new Side(new Zfs(new Tool(replica.host())), replica.root().child(shard.name()));
  }

  /// Makes a snapshot if the newest is older than the replica's schedule.
  ///
  /// @return whether the newest has all that was committed before the call
  private boolean freshen(ReplicaSpec replica, ShardSpec shard, Side source) {
    // Two replicas that are due at once share what one of them makes.
    synchronized (making.computeIfAbsent(shard.name(), _ -> new Object())) {
      @Nullable Snapshot newest = newest(source);
      Instant due = clock.instant().minus(replica.every());
      return (newest == null || !newest.creation().isAfter(due))
          && maker.make(shard, ReplicaNames.SENT);
    }
  }

  private static @Nullable Snapshot newest(Side source) {
    return source.zfs().snapshots(source.dataset()).reversed().stream()
        .filter(snapshot -> ReplicaNames.isSent(snapshot.name().name()))
        .findFirst()
        .orElse(null);
  }

  /// Stops all replication promptly. Interrupted streams resume after a restart.
  ///
  /// @throws ProblemException `zfs_timeout` if a command does not end
  @Override
  public synchronized void close() {
    closed = true;
    running.values().forEach(Replication::cancel);
    tasks.values().forEach(PeriodicTask::cancel);
    Instant until = clock.instant().plus(CLOSING);
    tasks.forEach(
        (replica, task) -> {
          Duration left = max(Duration.between(clock.instant(), until), Duration.ofMillis(1));
          if (!task.join(left) && !Thread.currentThread().isInterrupted()) {
            throw FailureType.TIMEOUT.failure(
                "close", "pinfold-replica-" + replica, "the replication thread did not stop");
          }
        });
  }
}
