package dev.pinfold.node;

import dev.pinfold.agent.Agent;
import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.node.doctor.AgentTokenCheck;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs an agent inside the server's process. As with `pinfold agent`, the peer ID is the daemon's
/// ID, so the agent starts as soon as the daemon responds.
///
/// Thread-safe.
final class EmbeddedAgent implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedAgent.class);

  private static final Duration RETRY = Duration.ofSeconds(2);

  /// How long running pins may delay a shutdown. The server assigns them again later.
  private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(2);

  private final String name;
  private final URI api;
  private final KuboClient kubo;
  private final Coordinator coordinator;
  private final Semaphore stop = new Semaphore(0);
  private final Thread thread;
  private volatile boolean closed;

  EmbeddedAgent(String name, URI api, @Nullable String authorization, Coordinator coordinator) {
    this.name = name;
    this.api = api;
    this.kubo = new KuboClient(api, authorization, KuboTimeouts.DEFAULT);
    this.coordinator = coordinator;
    this.thread =
        Thread.ofPlatform().name("agent " + name).daemon().unstarted(Threads.restarting(this::run));
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      String peer = awaitDaemon();
      if (peer != null && !closed) {
        try (Agent agent =
            new Agent(options(peer), kubo, coordinator, Clock.systemUTC(), new SecureRandom())) {
          agent.start();
          LOG.info("started the agent of peer {} for the IPFS daemon at {}", peer, api);
          stop.acquire();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns the daemon's ID, or null if this agent is closed first.
  private @Nullable String awaitDaemon() throws InterruptedException {
    String logged = "";
    while (!closed) {
      try {
        return kubo.id().peerId();
      } catch (ProblemException e) {
        String reason = DaemonProblem.text(e);
        if (!closed && !reason.equals(logged)) {
          LOG.warn("waiting for the IPFS daemon at {}: {}", api, reason);
          logged = reason;
        }
      }
      boolean _ = stop.tryAcquire(RETRY.toMillis(), TimeUnit.MILLISECONDS);
    }
    return null;
  }

  private AgentOptions options(String peer) {
    AgentOptions.Times times = AgentOptions.Times.DEFAULT;
    return new AgentOptions(
        peer,
        name,
        AgentTokenCheck.EMBEDDED
            + "/"
            + Objects.requireNonNullElse(ServerInfoPart.version(), "unknown"),
        Map.of(),
        AgentOptions.Limits.DEFAULT,
        new AgentOptions.Times(
            times.workWait(),
            times.gather(),
            times.repeat(),
            times.probe(),
            times.verify(),
            SHUTDOWN_GRACE,
            times.pauseMin(),
            times.pauseMax()));
  }

  @Override
  public void close() {
    closed = true;
    stop.release();
    try {
      if (!thread.join(SHUTDOWN_GRACE.multipliedBy(2))) {
        // The thread may be waiting for an unresponsive daemon.
        thread.interrupt();
        thread.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      kubo.close();
    }
  }
}
