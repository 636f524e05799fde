package dev.pinfold.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinfold.agent.verify.PinFilter;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts a recursive pin into a direct one.
///
/// Kubo needs an unpin and a pin for that. In between, a *guard* protects the root block from
/// garbage collection: a pinned inline node that links to the block as raw data. After a crash, the
/// repeated item or the unpin of the CID removes the guard.
record PinNarrower(KuboClient daemon, PinFilter filter) {

  /// Kubo's limit for inline blocks. It excludes guards only for digests of over 100 bytes.
  private static final int INLINE_BYTES_MAX = 128;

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

  /// Returns null for a raw CID, which is never narrowed, and for an inline one, which has no
  /// block.
  private static @Nullable String guard(String cid) {
    Cid root = Cid.parse(cid);
    if (root.codec() == Cid.RAW || root.multihash().code() == Multihash.IDENTITY) {
      return null;
    }
    byte[] link = Cid.v1(Cid.RAW, root.multihash()).bytes();
    // The CIDs of one block are separate pins, and need separate guards.
    byte[] label = ("pinfold " + root.version() + " " + root.codec()).getBytes(US_ASCII);
    // PBNode {Links: [{Hash: link}], Data: label}
    ByteArrayOutputStream node = new ByteArrayOutputStream();
    node.writeBytes(new byte[] {0x12, (byte) (link.length + 2), 0x0A, (byte) link.length});
    node.writeBytes(link);
    node.writeBytes(new byte[] {0x0A, (byte) label.length});
    node.writeBytes(label);
    return node.size() > INLINE_BYTES_MAX
        ? null
        : Cid.v1(Cid.DAG_PB, Multihash.of(Multihash.IDENTITY, node.toByteArray())).toString();
  }
}
