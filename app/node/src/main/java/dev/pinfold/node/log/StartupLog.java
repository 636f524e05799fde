package dev.pinfold.node.log;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.pinfold.node.config.LogConfig;
import dev.pinfold.node.config.value.LogFormat;
import dev.pinfold.node.config.value.LogLevel;

/// Configures logging until the configuration has been read. Logback's default would write
/// everything to standard output, which is reserved for command output.
@ConfiguratorRank(ConfiguratorRank.CUSTOM_TOP_PRIORITY)
public final class StartupLog extends ContextAwareBase implements Configurator {

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    Logs.apply(context, new LogConfig(LogLevel.WARN, LogFormat.TEXT, null));
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }
}
