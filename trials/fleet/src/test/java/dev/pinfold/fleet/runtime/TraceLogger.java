package dev.pinfold.fleet.runtime;

import java.util.Arrays;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/// Writes the log to the trace. A logged error or programming mistake fails the run.
final class TraceLogger implements System.Logger {
  @Override
  public String getName() {
    return "trace";
  }

  @Override
  public boolean isLoggable(Level level) {
    return true;
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String message, @Nullable Throwable thrown) {
    SimulatedProcess process = SimulatedProcess.current();
    process.scheduler.trace(
        () -> process.name() + " " + level + " " + message + (thrown == null ? "" : ": " + thrown));
    if (thrown != null
        && (level == Level.ERROR || thrown.getClass().getPackageName().equals("java.lang"))) {
      process.scheduler.fail(new IllegalStateException(message, thrown));
    }
  }

  @Override
  public void log(Level level, ResourceBundle bundle, String format, Object... arguments) {
    log(
        level,
        bundle,
        arguments == null ? format : format + Arrays.toString(arguments),
        (Throwable) null);
  }
}
