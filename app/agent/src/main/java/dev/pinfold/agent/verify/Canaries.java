package dev.pinfold.agent.verify;

import dev.pinfold.content.blocks.BlockChecker;
import dev.pinfold.content.blocks.BlockChecker.Damage;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Cid;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// A small sample of pins that the daemon must have. Checking one of them detects a repository that
/// was wiped or replaced, or that lost only its blocks, even if the daemon restarted unnoticed.
///
/// Thread-safe.
public final class Canaries {

  private static final int SAMPLE_MAX = 64;

  private final KuboClient daemon;
  private final DamageLedger damage;
  private final Consumer<Damage> onCorrupt;

  /// Whether each CID is pinned recursively, the least recently checked first.
  private final LinkedHashMap<String, Boolean> sample = new LinkedHashMap<>();

  public Canaries(KuboClient daemon, DamageLedger damage, Consumer<Damage> onCorrupt) {
    this.onCorrupt = onCorrupt;
    this.damage = damage;
    this.daemon = daemon;
  }

  public synchronized void add(String cid, boolean recursive) {
    if (sample.size() < SAMPLE_MAX) {
      sample.put(cid, recursive);
    }
  }

  /// Must be called before the CID is unpinned.
  public synchronized void remove(String cid) {
    sample.remove(cid);
  }

  /// Checks the next pin. If the daemon has lost the pin or its root block, empties the sample and
  /// returns true.
  public boolean isOneLost() {
    Map.Entry<String, Boolean> next;
    synchronized (this) {
      next = sample.pollFirstEntry();
      if (next == null) {
        return false;
      }
      sample.putLast(next.getKey(), next.getValue());
    }
    if (daemon.holds(next.getKey(), next.getValue()) && !hasNewDamage(next.getKey())) {
      return false;
    }
    synchronized (this) {
      boolean lost = sample.containsKey(next.getKey());
      if (lost) {
        sample.clear();
      }
      return lost;
    }
  }

  /// Checks the root block, unless the replica is known to be damaged.
  private boolean hasNewDamage(String cid) {
    Damage found = damage.has(cid) ? null : BlockChecker.check(daemon.blocks(), Cid.parse(cid));
    if (found != null && found.isCorrupt()) {
      // Other replicas can contain the block, and this one may be unpinned before its verification.
      onCorrupt.accept(found);
    }
    return found != null;
  }
}
