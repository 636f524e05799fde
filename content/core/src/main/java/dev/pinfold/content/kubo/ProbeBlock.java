package dev.pinfold.content.kubo;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Sha256;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;

/// A raw block with which a server tests a daemon's gateway.
public record ProbeBlock(Cid cid, String text) {
  /// A block that every gateway can return, because its CID contains it.
  public static final ProbeBlock INLINE =
      new ProbeBlock(
          Cid.v1(Cid.RAW, Multihash.of(Multihash.IDENTITY, "pinfold".getBytes(UTF_8))), "pinfold");

  /// Returns the block that an agent stores in its daemon. It distinguishes that daemon's gateway
  /// from other gateways. It names the peer, because a token proves the peer's id, while an agent
  /// can report any daemon's id.
  public static ProbeBlock of(String peer, String daemonId) {
    String text = "pinfold gateway probe " + daemonId + (peer.equals(daemonId) ? "" : " " + peer);
    return new ProbeBlock(Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, Sha256.of(text))), text);
  }

  public byte[] bytes() {
    return text.getBytes(UTF_8);
  }
}
