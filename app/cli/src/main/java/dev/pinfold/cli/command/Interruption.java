package dev.pinfold.cli.command;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A shutdown request from outside the process (Ctrl-C or `kill`). A command that watches for it
/// stops at a safe point, closes its resources and prints how to resume. Other commands exit
/// immediately.
///
/// A process has one instance. It must be closed last, because the process exits as soon as it is
/// closed.
///
/// ```java
/// interruption.watch();
/// while (work.next()) {
///   interruption.check();
/// }
/// ```
///
/// Thread-safe.
public final class Interruption implements AutoCloseable {

  /// How long the process waits for a command to reach a safe point.
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final CountDownLatch requested = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);
  private @Nullable Thread hook;
  private volatile boolean isEnd;

  /// Turns signals into shutdown requests. After a signal, the process exits when this object is
  /// closed.
  public void watch() {
    watch(PATIENCE);
  }

  /// Like [#watch()], with a custom timeout for commands that need longer to stop.
  public synchronized void watch(Duration patience) {
    if (hook == null) {
      Thread added = new Thread(() -> onShutdown(patience), "interruption");
      Runtime.getRuntime().addShutdownHook(added);
      hook = added;
    }
  }

  /// Like [#watch(Duration)], for a command whose regular end is a signal. The process then exits
  /// with the command's exit code instead of the signal's.
  public void watchAsEnd(Duration patience) {
    isEnd = true;
    watch(patience);
  }

  /// Whether a signal has ended a command that called [#watchAsEnd].
  public boolean isRegularEnd() {
    return isEnd && isRequested();
  }

  private void onShutdown(Duration patience) {
    request();
    try {
      var _ = ended.await(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Requests shutdown, as a signal does.
  public void request() {
    requested.countDown();
  }

  /// Whether shutdown was requested.
  public boolean isRequested() {
    return requested.getCount() == 0;
  }

  /// Throws if shutdown was requested.
  ///
  /// @throws ProblemException `interrupted`
  public void check() {
    if (isRequested()) {
      throw new ProblemException(problem("interrupted"));
    }
  }

  /// Creates the problem that an interrupted command reports.
  ///
  /// @param message describes the progress made so far
  public static Problem problem(String message) {
    return Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, message);
  }

  /// Sleeps for the given time or until shutdown is requested.
  ///
  /// @return whether shutdown was requested
  public boolean await(Duration time) throws InterruptedException {
    return requested.await(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public synchronized void close() {
    ended.countDown();
    Thread added = hook;
    hook = null;
    if (added == null || isRequested()) {
      return;
    }
    try {
      Runtime.getRuntime().removeShutdownHook(added);
    } catch (IllegalStateException e) {
      // Shutdown has just started. The hook will see that this object is closed.
      return;
    }
  }
}
