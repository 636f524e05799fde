package dev.pinfold.pins.requests;

import dev.pinfold.base.Sha256;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Computes the CID of the DAG with which IPFS Cluster lists the shards of some content. Each node
/// is a DAG-CBOR map from positions, as decimal strings, to links.
public final class ClusterDag {

  /// More links than this are spread over a second level of nodes.
  private static final int LINKS_MAX = 5_984;

  // CBOR major types, and the tag of a link.
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int MAP = 5;
  private static final int TAG = 6;
  private static final int LINK = 42;

  private ClusterDag() {}

  /// Returns the root of the DAG that lists these shards in this order.
  public static Cid of(List<Cid> shards) {
    if (shards.size() <= LINKS_MAX) {
      return node(shards);
    }
    List<Cid> leaves = new ArrayList<>();
    // IPFS Cluster appends an empty leaf if the last one is full.
    for (int from = 0; from <= shards.size(); from += LINKS_MAX) {
      leaves.add(node(shards.subList(from, Math.min(shards.size(), from + LINKS_MAX))));
    }
    return node(leaves);
  }

  private static Cid node(List<Cid> links) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    head(MAP, links.size(), out);
    for (int i = 0; i < links.size(); i++) {
      byte[] key = Integer.toString(i).getBytes(StandardCharsets.US_ASCII);
      byte[] link = links.get(i).bytes();
      head(TEXT, key.length, out);
      out.writeBytes(key);
      head(TAG, LINK, out);
      head(BYTES, link.length + 1, out);
      out.write(0); // The multibase prefix of binary data.
      out.writeBytes(link);
    }
    byte[] digest = Sha256.of(out.toByteArray());
    return Cid.v1(Cid.DAG_CBOR, Multihash.of(Multihash.SHA2_256, digest));
  }

  /// Writes the head of a CBOR item.
  ///
  /// @param argument less than 65,536
  private static void head(int type, int argument, ByteArrayOutputStream out) {
    if (argument < 24) {
      out.write(type << 5 | argument);
    } else if (argument < 256) {
      out.write(type << 5 | 24);
      out.write(argument);
    } else {
      out.write(type << 5 | 25);
      out.write(argument >> 8);
      out.write(argument);
    }
  }
}
