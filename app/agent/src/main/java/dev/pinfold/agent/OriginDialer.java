package dev.pinfold.agent;

import dev.pinfold.agent.protocol.NamedOrigins;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.AddressPolicy;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Connects the daemon to the origins of running pins. Dials run in the background, so an
/// unreachable origin does not delay its pin. Thread-safe.
final class OriginDialer {

  private static final Logger LOG = System.getLogger(OriginDialer.class.getName());

  /// A DNS lookup cannot be interrupted, and would block the carrier of a virtual thread. The pool
  /// is created at the first lookup.
  private static final class Lookups {
    static final ExecutorService POOL =
        Executors.newFixedThreadPool(
            4, Thread.ofPlatform().name("origin lookup").daemon().factory());
  }

  private final KuboClient daemon;
  private final int peersMax;

  /// For each run, the dials by the addresses of one origin.
  private final Map<Run, Map<List<String>, Thread>> dials = new HashMap<>();

  /// @param peersMax the maximum number of origins per item, and again of those with a host name
  OriginDialer(KuboClient daemon, int peersMax) {
    this.daemon = daemon;
    this.peersMax = peersMax;
  }

  synchronized void begin(Run run) {
    dials.put(run, new HashMap<>());
    update(run, run.item);
  }

  /// Dials the origins that have not been dialled for this run, if it is between [#begin] and
  /// [#end].
  synchronized void update(Run run, WorkItem item) {
    Map<List<String>, Thread> started = dials.get(run);
    if (started != null) {
      for (List<String> addresses : Origins.byPeer(item.origins(), peersMax)) {
        started.computeIfAbsent(addresses, _ -> Thread.ofVirtual().start(() -> dial(addresses)));
      }
      NamedOrigins named = item.named();
      for (List<String> names : Origins.byPeer(named.addresses(), peersMax)) {
        started.computeIfAbsent(
            names, _ -> Thread.ofVirtual().start(() -> dial(resolve(names, named.policy()))));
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

  /// Returns the allowed addresses of one peer's names, or none if the dial is cancelled.
  private static List<String> resolve(List<String> names, AddressPolicy policy) {
    List<String> addresses = new ArrayList<>();
    for (String name : names) {
      Future<List<String>> lookup =
          Lookups.POOL.submit(() -> Origins.resolve(name, policy, InetAddress::getAllByName));
      try {
        addresses.addAll(lookup.get());
      } catch (ExecutionException e) {
        LOG.log(Level.DEBUG, "cannot resolve an origin: origin=" + name, e.getCause());
      } catch (InterruptedException _) {
        lookup.cancel(false);
        Thread.currentThread().interrupt();
        return List.of();
      }
    }
    return List.copyOf(addresses);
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
