package dev.pinfold.fleet.runtime;

import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

/// Writes the log to the trace. A logged error or programming mistake fails the run.
final class TraceLogger implements System.Logger {
  org.slf4j.Logger forSlf4j() {
    return new EventRecordingLogger(new SubstituteLogger(getName(), null, true), null) {
      private static final long serialVersionUID = 1L;

      @Override
      protected void handleNormalizedLoggingCall(
          org.slf4j.event.Level level,
          Marker marker,
          String message,
          Object[] arguments,
          Throwable thrown) {
        log(
            Level.valueOf(level.name().replace("WARN", "WARNING")),
            MessageFormatter.basicArrayFormat(message, arguments),
            thrown);
      }
    };
  }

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
