package dev.pinfold.fleet.kubo;

import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.runtime.WaitQueue;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The daemons that exchange blocks. All running daemons that are not isolated are connected.
public final class Swarm {
  /// The CIDs that any daemon has pinned so far, with the time of the first pin.
  public final Map<Cid, Long> everPinned = new HashMap<>();

  final Scheduler scheduler;
  final List<Daemon> daemons = new ArrayList<>();
  final WaitQueue changes = new WaitQueue();

  public Swarm(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  Stream<Daemon> neighbors(Daemon daemon) {
    return daemons.stream()
        .filter(other -> !other.equals(daemon) && other.isConnected() && daemon.isConnected());
  }

  /// Returns a neighbor's copy of a block. Bitswap discards data that does not match its hash.
  Optional<byte[]> find(Daemon asking, Multihash hash) {
    return neighbors(asking)
        .map(other -> other.disk.files.get(hash))
        .filter(file -> file != null && file.intact() && file.readable())
        .map(Repository.BlockFile::data)
        .findFirst();
  }

  /// Returns whether each block of a DAG is intact on some connected daemon.
  public boolean provides(Block root) {
    return root.dag().stream()
        .allMatch(
            block ->
                daemons.stream()
                    .anyMatch(daemon -> daemon.isConnected() && daemon.disk.isIntact(block)));
  }

  /// Makes waiting fetches look for a provider again.
  public void changed() {
    changes.signalAll();
  }
}
