package dev.pinfold.cli.server;

import dev.pinfold.agent.session.AgentFigures;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file that exists while an agent reaches its daemon and its server. A health check should also
/// test its age, because a killed agent leaves it behind.
final class HealthFile {
  private static final Logger LOG = LoggerFactory.getLogger(HealthFile.class);

  private final Path file;
  private boolean failing;
  private @Nullable Instant heartbeat;
  private long failuresAtHeartbeat;

  /// Removes the file of an earlier process.
  HealthFile(Path file) {
    this.file = file;
    set(false);
  }

  /// Touches the file if the daemon is up and no call has failed since the last heartbeat.
  /// Otherwise removes it.
  void update(AgentFigures agent) {
    long failures = agent.counts().serverFailures();
    if (!Objects.equals(heartbeat, agent.lastHeartbeat())) {
      heartbeat = agent.lastHeartbeat();
      failuresAtHeartbeat = failures;
    }
    try {
      set(agent.daemonUp() && heartbeat != null && failures == failuresAtHeartbeat);
      failing = false;
    } catch (ProblemException e) {
      // On a full disk the agent must keep running, because its unpins free the space.
      if (!failing) {
        LOG.warn("cannot update the health file: {}", e.getMessage());
      }
      failing = true;
    }
  }

  private void set(boolean healthy) {
    try {
      if (healthy) {
        Files.write(file, new byte[0]);
      } else {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new ProblemException(Failures.file(file.toString(), e), e);
    }
  }
}
