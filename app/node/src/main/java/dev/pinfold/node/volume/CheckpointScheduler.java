package dev.pinfold.node.volume;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.http.admin.parts.Checkpoints;
import dev.pinfold.volumes.checkpoint.Catalogue;
import dev.pinfold.volumes.checkpoint.Checkpoint;
import dev.pinfold.volumes.checkpoint.Pruning;
import dev.pinfold.volumes.checkpoint.SnapshotSpace;
import dev.pinfold.volumes.spec.Grid;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates checkpoints of the server's database on a schedule and destroys those outside the
/// retention grid.
/// The interval is measured from the latest existing checkpoint, so restarts cause no extra
/// checkpoints. A failure is logged and counted, and retried after a minute or after the checkpoint
/// interval, whichever is shorter. It never stops the server.
/// Thread-safe. Checkpoints are created one at a time.
public final class CheckpointScheduler implements Checkpoints, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(CheckpointScheduler.class);
  private static final Duration AGAIN_AFTER = Duration.ofMinutes(1);

  private final Volume volume;
  private final Supplier<@Nullable Database> database;
  private final CheckpointMetrics metrics;
  private final Clock clock;
  private final BooleanSupplier clockConfirmed;
  private final Grid grid;
  private final Catalogue catalogue;
  private final Pruning pruning;
  private final PeriodicTask task;

  /// Held while a checkpoint is created.
  private final Object making = new Object();

  /// @param database supplies the database on the volume, or null while no store uses it
  /// @param clockConfirmed whether a new checkpoint may cause old ones to be destroyed
  /// @throws ProblemException `invalid_grid`
  public CheckpointScheduler(
      Volume volume,
      Supplier<@Nullable Database> database,
      CheckpointMetrics metrics,
      Clock clock,
      BooleanSupplier clockConfirmed) {
    this.volume = volume;
    this.database = database;
    this.metrics = metrics;
    this.clock = clock;
    this.clockConfirmed = clockConfirmed;
    this.grid = Grid.parse(volume.spec().checkpoints().keep());
    this.catalogue = new Catalogue(volume.zfs().tool());
    this.pruning = new Pruning(volume.zfs(), volume.place());
    Duration retry = Collections.min(List.of(volume.spec().checkpoints().every(), AGAIN_AFTER));
    this.task = new PeriodicTask("checkpoints", this::step, retry);
  }

  /// Starts the schedule, if one is configured.
  public void start() {
    if (!volume.spec().checkpoints().every().isZero()) {
      task.start();
    }
  }

  private Duration step() {
    Duration wait = untilDue();
    if (wait.isZero()) {
      make();
    }
    return wait;
  }

  /// Returns the time until the next checkpoint, or zero if it is due.
  private Duration untilDue() {
    List<Checkpoint> all = made();
    if (all.isEmpty()) {
      return Duration.ZERO;
    }
    Duration since = Duration.between(all.getLast().time(), clock.instant());
    Duration wait = volume.spec().checkpoints().every().minus(since);
    // A checkpoint dated in the future by a wrong clock must not delay the next one.
    return wait.isNegative() || since.isNegative() ? Duration.ZERO : wait;
  }

  private List<Checkpoint> made() {
    return catalogue.of(volume.place().dataset()).stream()
        .filter(one -> one.state() == Checkpoint.State.MADE)
        .toList();
  }

  @Override
  public View make() {
    synchronized (making) {
      long start = System.nanoTime();
      Checkpoint made;
      try {
        made =
            new dev.pinfold.volumes.checkpoint.Checkpoints(volume.zfs(), volume.place(), clock)
                .make(database());
      } catch (RuntimeException e) {
        metrics.failed();
        throw e;
      }
      metrics.made(System.nanoTime() - start);
      LOG.atInfo()
          .addKeyValue("checkpoint", made.name())
          .addKeyValue("sequence", made.sequence())
          .log("checkpoint created");
      prune();
      return view(made);
    }
  }

  private Database database() {
    Database there = database.get();
    if (there == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.DATABASE_NOT_OPEN,
              "cannot create a checkpoint: the active pin store is not in the data directory"));
    }
    return there;
  }

  /// Destroys expired checkpoints. A failure here does not fail the new checkpoint.
  private void prune() {
    try {
      if (clockConfirmed.getAsBoolean()) {
        destroyDue();
      }
    } catch (RuntimeException e) {
      LOG.atWarn()
          .setCause(e)
          .addKeyValue("dataset", volume.place().dataset())
          .log("cannot destroy expired checkpoints");
    }
  }

  /// Destroys the checkpoints outside the retention grid.
  /// @return the number of bytes reclaimed
  long pruneNow() {
    synchronized (making) {
      return destroyDue();
    }
  }

  private long destroyDue() {
    Pruning.Decision decision = pruning.decide(grid);
    metrics.destroyed(pruning.run(decision, grid, _ -> {}));
    List<Checkpoint> left = made();
    if (!left.isEmpty()) {
      metrics.known(
          left.getLast().time(),
          left.getLast().sequence(),
          left.size(),
          SnapshotSpace.of(
                  volume.zfs(), volume.place().dataset(), List.of(volume.place().dataset()))
              .bytes());
    }
    return decision.reclaimed();
  }

  @Override
  public List<View> list() {
    return catalogue.of(volume.place().dataset()).stream().map(CheckpointScheduler::view).toList();
  }

  private static View view(Checkpoint one) {
    return new View(
        one.name(),
        one.time(),
        one.sequence(),
        one.state().name().toLowerCase(Locale.ROOT),
        one.used(),
        one.holds());
  }

  /// Stops the schedule and waits for a checkpoint in progress.
  @Override
  public void close() {
    task.finish();
  }
}
