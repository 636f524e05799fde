package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Archiver;
import dev.pinfold.backup.LogicalArchiver;
import dev.pinfold.backup.LogicalVerification;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.Verification;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.shards.ShardNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Archives the documents of all shards, as a client of the cluster.
public final class ClusterArchiving implements Archiving {

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration LOOK = Duration.ofMillis(200);

  /// The time without changes after which a standby node rests, and the interval of its attempts
  /// while it does, both in lengths of the lease.
  private static final int REST_AFTER = 4;

  private static final int REST_MAX = 30;

  private final BackupSchedule config;
  private final ShardNode node;
  private final Database database;
  private final Archive archive;
  private final String writer;
  private final boolean shared;
  private final BooleanSupplier mayWrite;
  private final Clock clock;

  /// Null until the cluster exists and so has an id.
  private volatile @Nullable LogicalArchiver archiver;

  private volatile boolean standby;
  private final Interval attempts;
  private final Interval restingAttempts;

  /// Runs from the last change that this node saw as a standby, which led to [#position].
  private final Interval unchanged;

  private String position = "";

  /// @param writer this node's name
  /// @param shared whether other nodes run this too, so that a taken lease is not a failure
  /// @param mayWrite whether this node may become the archive's writer now; throws if it must not
  public ClusterArchiving(
      BackupSchedule config,
      ShardNode node,
      Archive archive,
      String writer,
      boolean shared,
      BooleanSupplier mayWrite,
      Clock clock) {
    this.config = config;
    this.node = node;
    this.database = node.cluster().database();
    this.archive = archive;
    this.writer = writer;
    this.shared = shared;
    this.mayWrite = mayWrite;
    this.clock = clock;
    this.attempts = new Interval(clock, config.lease().dividedBy(6));
    this.restingAttempts = new Interval(clock, config.lease().multipliedBy(REST_MAX));
    this.unchanged = new Interval(clock, config.lease().multipliedBy(REST_AFTER));
  }

  @Override
  public boolean step() {
    if (!node.hasBegun()) {
      return false;
    }
    if (standby && !isAttemptDue()) {
      return true;
    }
    LogicalArchiver now = archiver;
    if (now == null) {
      now =
          new LogicalArchiver(database, archive, writer, config.baseEvery(), config.lease(), clock);
      archiver = now;
    }
    boolean taken = false;
    try {
      if (now.progress() == null && !mayWrite.getAsBoolean()) {
        return false;
      }
      now.step();
    } catch (ProblemException e) {
      taken = shared && e.problem().code().equals(ErrorCodes.BACKUP_IN_USE);
      if (!taken) {
        throw e;
      }
      attempts.restart();
      restingAttempts.restart();
    } finally {
      standby = taken;
    }
    return true;
  }

  /// Object stores bill each attempt, and the renewal that it forces on the writer. While nothing
  /// changes, a failed writer leaves nothing unarchived.
  private boolean isAttemptDue() {
    if (!attempts.take()) {
      return false;
    }
    if (mayHaveChanged()) {
      unchanged.restart();
    }
    return !unchanged.isDue() || restingAttempts.isDue();
  }

  private boolean mayHaveChanged() {
    String before = position;
    try {
      position = database.changeReader().position();
      return !position.equals(before);
    } catch (ProblemException _) {
      // Only the writer reports a failure to read the shards.
      return true;
    }
  }

  @Override
  public void finish() {
    try (LogicalArchiver now = archiver) {
      if (now != null && now.progress() != null) {
        now.step();
      }
    }
  }

  @Override
  public boolean base() {
    LogicalArchiver now = archiver;
    return now != null && now.base();
  }

  @Override
  public void survey() {
    Optional.ofNullable(archiver).ifPresent(LogicalArchiver::survey);
  }

  @Override
  public Verification.Passed verify(Path parent) throws IOException, InterruptedException {
    for (long looks = PATIENCE.dividedBy(LOOK); !standby; looks--) {
      Archiver.Progress progress = progress();
      if (progress != null && progress.base() != null) {
        Objects.requireNonNull(archiver).step();
        break;
      }
      if (looks == 0) {
        throw BackupVerifier.notReady("the base backup of the documents has not finished");
      }
      Thread.sleep(LOOK);
    }
    return new LogicalVerification(
            new Restoration(archive, clock, (_, _) -> {}),
            parent.resolve("backup-trial-" + database.identity()))
        .run(database);
  }

  @Override
  public void distrust() {
    Optional.ofNullable(archiver).ifPresent(LogicalArchiver::distrust);
  }

  /// Does nothing, because the shards trim their change feeds.
  @Override
  public void trim() {}

  @Override
  public boolean isStandby() {
    return standby;
  }

  @Override
  public Archiver.@Nullable Progress progress() {
    LogicalArchiver now = archiver;
    return now == null ? null : now.progress();
  }
}
