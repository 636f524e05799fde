package dev.pinfold.node.role;

import dev.pinfold.base.Sha256;
import dev.pinfold.http.cluster.ServerIdentity;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PeerId;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;

/// The server's peer ID, which IPFS Cluster clients expect. It is generated once and stored. It has
/// the form of an Ed25519 key, but no private key exists because the server does not use libp2p.
public final class Identity {

  private static final String ID = "identity";

  /// The prefix of a serialized 32-byte Ed25519 libp2p public key.
  private static final byte[] KEY_HEAD = {0x08, 0x01, 0x12, 0x20};

  private static final int KEY_BYTES = 32;

  private record Stored(String id) {}

  private static final RecordTable<Stored> TABLE = RecordTable.of(RecordKind.SERVER, Stored.class);

  private Identity() {}

  /// Returns the identity of a store, and creates it on the first call.
  public static ServerIdentity of(Registry registry, SecureRandom random) {
    Stored stored = TABLE.get(registry, ID);
    if (stored == null) {
      stored = TABLE.putIfAbsent(registry, ID, new Stored(draw(random).toString()));
    }
    return new ServerIdentity(stored.id(), "pinfold", List.of());
  }

  private static PeerId draw(SecureRandom random) {
    byte[] bytes = new byte[KEY_BYTES];
    random.nextBytes(bytes);
    return ofKey(bytes);
  }

  /// Returns the peer ID of a simulated peer, which is stable across restarts.
  public static PeerId instant(int number) {
    MessageDigest digest = Sha256.newDigest();
    return ofKey(digest.digest(("instant peer " + number).getBytes(StandardCharsets.UTF_8)));
  }

  private static PeerId ofKey(byte[] bytes) {
    byte[] key = Arrays.copyOf(KEY_HEAD, KEY_HEAD.length + KEY_BYTES);
    System.arraycopy(bytes, 0, key, KEY_HEAD.length, KEY_BYTES);
    return PeerId.parse(Cid.v1(Cid.LIBP2P_KEY, Multihash.of(0, key)).toString());
  }
}
