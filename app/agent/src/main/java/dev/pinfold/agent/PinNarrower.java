package dev.pinfold.agent;

import dev.pinfold.agent.verify.PinFilter;
import dev.pinfold.content.blocks.GuardNode;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts a recursive pin into a direct one.
///
/// Kubo needs an unpin and a pin for that. In between, a *guard* protects the root block from
/// garbage collection: a pinned inline node that links to the block as raw data. After a crash, the
/// repeated item or the unpin of the CID removes the guard.
record PinNarrower(KuboClient daemon, PinFilter filter) {

  /// Leaves a pinned CID with only a direct pin.
  void narrow(String cid) {
    if (daemon.holds(cid, true)) {
      String guard = guard(cid);
      if (guard != null && !daemon.holds(guard, true)) {
        try {
          daemon.pinLocal(List.of(guard), true, daemon.timeouts().pinStall());
        } finally {
          filter.add(guard);
        }
      }
      daemon.pinRm(cid);
      daemon.pinLocal(List.of(cid), false, daemon.timeouts().pinStall());
    }
    removeGuard(cid);
  }

  void removeGuard(String cid) {
    String guard = guard(cid);
    if (guard != null && filter.mayContain(guard) && daemon.holds(guard, true)) {
      daemon.pinRm(guard);
    }
  }

  /// Returns null for a raw CID, which is never narrowed, for an inline one, which has no
  /// block, and for a digest of over 100 bytes.
  private static @Nullable String guard(String cid) {
    Cid root = Cid.parse(cid);
    if (root.codec() == Cid.RAW || root.multihash().code() == Multihash.IDENTITY) {
      return null;
    }
    // The CIDs of one block are separate pins, and need separate guards.
    return GuardNode.inline(
        List.of(GuardNode.blockOnly(root)), root.version() + " " + root.codec());
  }
}
