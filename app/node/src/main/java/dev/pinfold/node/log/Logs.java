package dev.pinfold.node.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import dev.pinfold.node.config.LogConfig;
import dev.pinfold.node.config.value.LogFormat;
import dev.pinfold.node.config.value.LogLevel;
import java.util.List;
import org.slf4j.LoggerFactory;

/// Configures Logback.
public final class Logs {

  /// Line breaks in messages are replaced to prevent log injection.
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %replace(%msg){'[\\r\\n]+', ' '}"
          + "%replace( %kvp){'^ $', ''}%n%ex";

  /// Libraries whose INFO messages are useful only to their developers.
  private static final String[] TALKATIVE = {"org.eclipse.jetty", "io.prometheus"};

  /// The CQL driver and its dependencies.
  private static final String[] DRIVER = {"com.datastax", "io.netty"};

  /// This logger reports a harmless error with a stack trace whenever a driver session closes.
  private static final String CLOSING = "io.netty.util.concurrent.DefaultPromise.rejectedExecution";

  private Logs() {}

  /// Applies a logging configuration.
  public static void apply(LogConfig config) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      apply(context, config);
    }
  }

  /// Sets the CQL driver's log level, which is never more verbose than the root level.
  public static void driver(LogLevel wanted) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      Level root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).getLevel();
      Level level = level(wanted);
      for (String name : DRIVER) {
        context.getLogger(name).setLevel(level.isGreaterOrEqual(root) ? level : root);
      }
    }
  }

  static void apply(LoggerContext context, LogConfig config) {
    context.reset();
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setContext(context);
    appender.setName("standard error");
    appender.setTarget("System.err");
    appender.setEncoder(encoder(context, config.format()));
    appender.start();
    Level level = level(config.level());
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(level);
    root.addAppender(appender);
    context.getLogger(CLOSING).setLevel(Level.OFF);
    // These libraries log every failed call. Their callers log one summary instead.
    for (String library : List.of("org.apache.ratis", "io.lettuce.core.cluster")) {
      context
          .getLogger(library)
          .setLevel(level.isGreaterOrEqual(Level.INFO) ? Level.OFF : Level.INFO);
    }
    if (level.equals(Level.INFO)) {
      for (String talkative : TALKATIVE) {
        context.getLogger(talkative).setLevel(Level.WARN);
      }
    }
  }

  private static Encoder<ILoggingEvent> encoder(LoggerContext context, LogFormat format) {
    return switch (format) {
      case TEXT -> {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(PATTERN);
        encoder.start();
        yield encoder;
      }
      case JSON -> {
        JsonLineEncoder encoder = new JsonLineEncoder();
        encoder.setContext(context);
        encoder.start();
        yield encoder;
      }
    };
  }

  private static Level level(LogLevel level) {
    return switch (level) {
      case ERROR -> Level.ERROR;
      case WARN -> Level.WARN;
      case INFO -> Level.INFO;
      case DEBUG -> Level.DEBUG;
      case TRACE -> Level.TRACE;
    };
  }
}
