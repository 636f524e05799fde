package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Archiver;
import dev.pinfold.backup.Backups;
import dev.pinfold.backup.Verification;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the backup against the live database, on a schedule and on request.
/// Only one thread may call [#step]. The other methods are thread-safe.
public final class BackupVerifier {

  private static final Logger LOG = LoggerFactory.getLogger(BackupVerifier.class);

  private static final Duration RETRY = Duration.ofHours(1);

  private final Archive archive;
  private final Archiving archiver;
  private final BackupSchedule config;
  private final Clock clock;
  private final Instant started;
  private boolean noteRead;
  private Instant tried = Instant.MIN;

  private volatile Verification.@Nullable Passed passed;
  private volatile @Nullable String failure;

  /// Sequence numbers of verifications.
  private final AtomicLong begun = new AtomicLong();

  private final AtomicLong wanted = new AtomicLong();
  private volatile long ended;

  BackupVerifier(Archive archive, Archiving archiver, BackupSchedule config, Clock clock) {
    this.archive = archive;
    this.archiver = archiver;
    this.config = config;
    this.clock = clock;
    this.started = clock.instant();
  }

  /// Requests a verification that starts after this call, and returns its number.
  long request() {
    return wanted.accumulateAndGet(begun.get() + 1, Math::max);
  }

  /// Runs a verification if one is due.
  void step() throws InterruptedException {
    if (wanted.get() > ended || isDue()) {
      long number = begun.incrementAndGet();
      failure = BackupTask.attempt(this::verify);
      tried = clock.instant();
      ended = number;
    }
  }

  private boolean isDue() {
    Archiver.Progress progress = archiver.progress();
    if (progress == null || progress.base() == null) {
      noteRead = false;
      return false;
    }
    if (!noteRead) {
      passed = Verification.last(archive);
      noteRead = true;
    }
    Duration every = config.verifyEvery();
    Verification.Passed last = passed;
    return !every.isZero()
        && (failure == null
            ? last == null || isOver(last.at(), every)
            : isOver(tried, Collections.min(List.of(every, RETRY))));
  }

  /// A time in the future comes from a wrong clock, so the absolute difference is used.
  private boolean isOver(Instant since, Duration length) {
    return Duration.between(since, clock.instant()).abs().compareTo(length) >= 0;
  }

  private void verify() throws IOException, InterruptedException {
    try {
      Verification.Passed now = archiver.verify(config.verifyIn());
      passed = now;
      LOG.atInfo()
          .addKeyValue("from", archive.location())
          .addKeyValue("commit", now.commit())
          .addKeyValue("documents", now.documents())
          .log("test restore succeeded and matches the database");
    } catch (ProblemException e) {
      // If the live database has the same inconsistency, a new base backup would not help.
      if (e.problem().kind() == Problem.Kind.CORRUPT
          && !e.problem().code().equals(ErrorCodes.BACKUP_INCONSISTENT)) {
        archiver.distrust();
      }
      throw e;
    }
  }

  public static ProblemException notReady(String why) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CONFLICT,
            ErrorCodes.BACKUP_NOT_READY,
            "cannot verify the backup now: " + why));
  }

  long ended() {
    return ended;
  }

  Backups.@Nullable Verified verified() {
    Verification.Passed last = passed;
    return last == null ? null : new Backups.Verified(last.at(), last.commit(), last.documents());
  }

  /// Returns why the last verification failed, or null if it succeeded.
  @Nullable String failure() {
    return failure;
  }

  /// Returns an alert message if the last successful verification is too old, otherwise null.
  @Nullable String overdue() {
    Verification.Passed last = passed;
    Instant since = last == null ? started : last.at();
    return !config.verifyEvery().isZero()
            && !archiver.isStandby()
            && isOver(since, config.verifyEvery().multipliedBy(2))
        ? "no test restore has succeeded since " + since
        : null;
  }
}
