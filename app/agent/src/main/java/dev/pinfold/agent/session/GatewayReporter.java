package dev.pinfold.agent.session;

import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.ProbeBlock;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;

/// Reads the settings of the daemon's gateway for the heartbeats. If there is a gateway, it also
/// keeps the daemon's [ProbeBlock] stored. The block is not pinned, so that the daemon's pins
/// remain exactly its placements.
public final class GatewayReporter {
  private static final Logger LOG = System.getLogger(GatewayReporter.class.getName());

  private final String peer;
  private final KuboClient daemon;
  private final DaemonMonitor monitor;
  private final Duration interval;
  private final Runnable onChange;
  private final Signal check = new Signal();
  private volatile Heartbeat.Gateway state = Heartbeat.Gateway.UNKNOWN;

  public GatewayReporter(
      String peer, KuboClient daemon, DaemonMonitor monitor, Duration interval, Runnable onChange) {
    this.peer = peer;
    this.daemon = daemon;
    this.monitor = monitor;
    this.interval = interval;
    this.onChange = onChange;
  }

  public Heartbeat.Gateway state() {
    return state;
  }

  /// Checks without waiting for the interval, as after a restart or a garbage collection.
  public void checkNow() {
    check.raise();
  }

  /// Checks the daemon until the thread is interrupted.
  public void run() throws InterruptedException {
    int failures = 0;
    while (true) {
      monitor.awaitUp();
      try {
        update();
        failures = 0;
      } catch (ProblemException e) {
        // A single failure usually starts an outage, which the monitor logs. The daemon's error
        // could quote its configuration, so only the code is shown.
        LOG.log(
            ++failures == 2 ? Level.WARNING : Level.DEBUG,
            "cannot read the daemon's gateway settings or store its probe block: "
                + e.problem().code());
      }
      check.await(interval);
    }
  }

  private void update() {
    List<String> listen = daemon.settings().list("Addresses.Gateway");
    if (listen.isEmpty()) {
      state = new Heartbeat.Gateway(listen, false);
      return;
    }
    Heartbeat.Gateway last = state;
    state =
        new Heartbeat.Gateway(
            listen, daemon.settings().get("Gateway.NoFetch", "false").equals("true"));
    ProbeBlock block = ProbeBlock.of(peer, monitor.state().ipfsPeerId());
    if (!daemon.blocks().has(block.cid().toString())) {
      daemon.blocks().put(block.cid().multihash(), block.bytes());
    }
    if (!state.equals(last)) {
      onChange.run();
    }
  }
}
