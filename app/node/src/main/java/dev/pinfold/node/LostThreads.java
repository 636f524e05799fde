package dev.pinfold.node;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects background threads that died of an [Error], such as running out of memory, because their
/// work has then stopped. Request threads catch their errors and never get here. Other
/// exceptions are only logged, because background loops restart after them.
public final class LostThreads implements Thread.UncaughtExceptionHandler, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(LostThreads.class);

  private final Thread.@Nullable UncaughtExceptionHandler before =
      Thread.getDefaultUncaughtExceptionHandler();

  private volatile @Nullable Problem failure;

  private LostThreads() {}

  /// Installs a new instance as the default uncaught exception handler.
  public static LostThreads watch() {
    LostThreads watching = new LostThreads();
    Thread.setDefaultUncaughtExceptionHandler(watching);
    return watching;
  }

  @Override
  public void uncaughtException(Thread thread, Throwable thrown) {
    if (thrown instanceof Error) {
      // Record the failure first, because logging may fail too.
      failure =
          Problem.of(
                  Problem.Kind.UNAVAILABLE,
                  ErrorCodes.BACKGROUND_WORK_ENDED,
                  "a background thread terminated with a fatal error")
              .with("thread", thread.getName())
              .with("error", thrown.toString());
    }
    LOG.error("thread {} failed unexpectedly", thread.getName(), thrown);
  }

  /// Returns the recorded failure, or null.
  public @Nullable Problem failure() {
    return failure;
  }

  @Override
  public void close() {
    Thread.setDefaultUncaughtExceptionHandler(before);
  }
}
