package dev.pinfold.agent;

import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Connects the daemon to the origins of running pins. Dials run in the background, so an
/// unreachable origin does not delay its pin. Thread-safe.
final class OriginDialer {

  private static final Logger LOG = System.getLogger(OriginDialer.class.getName());

  private final KuboClient daemon;
  private final int peersMax;

  /// For each run, the dials by the addresses of one origin.
  private final Map<Run, Map<List<String>, Thread>> dials = new HashMap<>();

  /// @param peersMax the maximum number of origins that are dialled per item
  OriginDialer(KuboClient daemon, int peersMax) {
    this.daemon = daemon;
    this.peersMax = peersMax;
  }

  synchronized void begin(Run run) {
    dials.put(run, new HashMap<>());
    update(run, run.item.origins());
  }

  /// Dials the origins that have not been dialled for this run, if it is between [#begin] and
  /// [#end].
  synchronized void update(Run run, List<String> origins) {
    Map<List<String>, Thread> started = dials.get(run);
    if (started != null) {
      for (List<String> addresses : Origins.byPeer(origins, peersMax)) {
        started.computeIfAbsent(addresses, _ -> Thread.ofVirtual().start(() -> dial(addresses)));
      }
    }
  }

  /// Cancels the dials of a run.
  synchronized void end(Run run) {
    Map<List<String>, Thread> started = dials.remove(run);
    if (started != null) {
      started.values().forEach(Thread::interrupt);
    }
  }

  /// Tries the addresses of one peer until a connection succeeds.
  private void dial(List<String> addresses) {
    for (String address : addresses) {
      try {
        if (daemon.swarmConnect(List.of(address)) || Thread.currentThread().isInterrupted()) {
          return;
        }
      } catch (ProblemException e) {
        // The pin's own call reports a daemon that is down.
        LOG.log(Level.DEBUG, "cannot connect to an origin: origin=" + address, e);
        return;
      }
    }
  }
}
