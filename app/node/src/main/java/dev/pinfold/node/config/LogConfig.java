package dev.pinfold.node.config;

import dev.pinfold.node.config.value.LogFormat;
import dev.pinfold.node.config.value.LogLevel;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The logging configuration.
/// @param access the access log file; null disables the access log
/// @param slowFrom the latency at which a store operation is logged as slow; zero disables this
public record LogConfig(
    LogLevel level, LogFormat format, @Nullable Path access, Duration slowFrom) {

  private static final Duration SLOW = Duration.ofSeconds(1);

  /// The configuration in effect before any is read.
  public static final LogConfig DEFAULT = new LogConfig(LogLevel.INFO, LogFormat.TEXT, null);

  public LogConfig(LogLevel level, LogFormat format, @Nullable Path access) {
    this(level, format, access, SLOW);
  }

  static LogConfig read(ConfigReader reader) {
    return new LogConfig(
        reader.get(Settings.LOG_LEVEL),
        reader.get(Settings.LOG_FORMAT),
        reader.get(Settings.LOG_ACCESS),
        reader.get(Settings.LOG_SLOW));
  }
}
