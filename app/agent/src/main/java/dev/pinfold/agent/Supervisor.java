package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.Acknowledgement.State;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.Outbox;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Cid;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Periodically looks after the runs that take longer than an instant: rebalances the lanes,
/// reports progress, and dials origins that arrived later. Quick runs never reach it.
final class Supervisor {

  private static final Logger LOG = System.getLogger(Supervisor.class.getName());

  private static final Duration TICK_MAX = Duration.ofMillis(250);

  /// Progress reports are writes to the store, so their interval doubles, starting from this.
  private static final Duration REPORT_FIRST = Duration.ofSeconds(2);

  private static final Duration LOG_AFTER = Duration.ofSeconds(10);

  /// The slice of [WorkTable#rebalance] is this fraction of the stall timeout: 10 s by default.
  private static final int SLICES_PER_STALL = 12;

  /// A fetch reconnects to its holders after this fraction of the stall timeout: 30 s by default.
  private static final int RECONNECT_FRACTION = 4;

  /// What has been done for a run.
  private static final class Attention {
    Duration nextReport = Duration.ZERO;
    boolean emptyBlockStored;
    boolean reconnected;
    WorkItem item;

    Attention(Run run) {
      item = run.item;
    }
  }

  private final KuboClient daemon;
  private final WorkTable table;
  private final Outbox outbox;
  private final OriginDialer dialer;
  private final SwarmConnector swarm;
  private final Duration reportMax;
  private final Duration tick;
  private final Map<Run, Attention> watched = new HashMap<>();
  private final Seldom throttle = new Seldom();

  Supervisor(
      AgentOptions.Times times,
      KuboClient daemon,
      WorkTable table,
      Outbox outbox,
      OriginDialer dialer,
      SwarmConnector swarm) {
    this.daemon = daemon;
    this.table = table;
    this.outbox = outbox;
    this.dialer = dialer;
    this.swarm = swarm;
    this.reportMax = times.repeat();
    this.tick = Collections.min(List.of(TICK_MAX, times.repeat()));
  }

  void run() throws InterruptedException {
    while (true) {
      Thread.sleep(tick);
      table.dropExpiredUnpins();
      table.rebalance(daemon.timeouts().pinStall().dividedBy(SLICES_PER_STALL));
      List<Run> slow =
          table.running().stream().filter(run -> run.age().compareTo(tick) >= 0).toList();
      watched.keySet().retainAll(Set.copyOf(slow));
      Set<String> stalledCids = new HashSet<>();
      for (Run run : slow) {
        Attention attention = watched.computeIfAbsent(run, Attention::new);
        run.unlessEnded(() -> report(run, attention));
        WorkItem item = table.current(run);
        if (!item.equals(attention.item)) {
          attention.item = item;
          dialer.update(run, item);
        }
        boolean fetching = run.stage == Stage.SEARCH || run.stage == Stage.TRANSFER;
        if (fetching && !attention.emptyBlockStored && run.idle().toSeconds() >= 1) {
          attention.emptyBlockStored = true;
          stalledCids.add(run.item.cid());
        }
        Duration suspicious = daemon.timeouts().pinStall().dividedBy(RECONNECT_FRACTION);
        if (fetching && !attention.reconnected && run.idle().compareTo(suspicious) >= 0) {
          attention.reconnected = true;
          swarm.reconnect(item.origins());
        }
      }
      if (!stalledCids.isEmpty()) {
        Thread.ofVirtual().start(() -> storeEmptyBlocks(stalledCids));
      }
    }
  }

  /// Reports progress, which also extends the item's lease.
  private void report(Run run, Attention attention) {
    Duration age = run.age();
    if (age.compareTo(attention.nextReport) < 0) {
      return;
    }
    Duration interval = Collections.max(List.of(age, REPORT_FIRST));
    attention.nextReport = age.plus(Collections.min(List.of(interval, reportMax)));
    if (run.stage == Stage.UNPIN) {
      outbox.add(Acknowledgement.of(run.item, State.UNPINNING, null));
      return;
    }
    String progress = run.describe();
    outbox.add(Acknowledgement.of(run.item, State.PINNING, progress).withRoot(run.rootBytes()));
    if (age.compareTo(LOG_AFTER) >= 0) {
      String line = "pin in progress: cid=" + run.item.cid() + ": " + progress;
      throttle.say(run.stage.name(), more -> LOG.log(Level.INFO, line + more));
    }
  }

  /// Kubo never fetches a block of zero bytes from another daemon, so a DAG that contains an empty
  /// file stalls until that block is stored locally. A DAG normally uses one hash function
  /// throughout; the default function covers the remaining cases.
  private void storeEmptyBlocks(Set<String> stalledCids) {
    Set<String> hashes = new HashSet<>(Set.of("sha2-256"));
    try {
      stalledCids.forEach(cid -> hashes.add(Cid.parse(cid).multihash().name()));
      hashes.remove("identity");
      hashes.forEach(daemon.blocks()::putEmpty);
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "cannot store the empty block: hashes=" + hashes, e);
    }
  }
}
