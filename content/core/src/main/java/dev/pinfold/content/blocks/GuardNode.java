package dev.pinfold.content.blocks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes *guards*: DAG-PB nodes whose pins protect other blocks from garbage collection, and
/// leave the pins of those blocks unchanged. An inline guard needs no block of its own, and its CID
/// contains a label that states its purpose.
public final class GuardNode {
  /// The name of an upload's temporary pin or guard. Release 1.0.0 appended a random suffix.
  public static final String UPLOAD_PIN_NAME = "pinfold-upload";

  /// Kubo's limit for inline blocks.
  private static final int INLINE_BYTES_MAX = 128;

  private static final String LABEL_PREFIX = "pinfold ";

  /// The start of each CID with the codec DAG-PB and the identity hash.
  private static final String INLINE_CID_PREFIX = "bafya";

  /// The protobuf tag of `PBNode.Data` and of `PBLink.Hash`.
  private static final int FIRST_FIELD = 1 << 3 | 2;

  private GuardNode() {}

  /// Returns the CID of an inline guard, or null if the links and the label are too long for one.
  public static @Nullable String inline(List<Cid> links, String label) {
    byte[] node = encode(links, label);
    return node.length > INLINE_BYTES_MAX
        ? null
        : Cid.v1(Cid.DAG_PB, Multihash.of(Multihash.IDENTITY, node)).toString();
  }

  /// Returns the label of an inline guard, or null for any other CID.
  public static @Nullable String label(String cid) {
    if (!cid.startsWith(INLINE_CID_PREFIX)) {
      return null;
    }
    try {
      ByteBuffer node = ByteBuffer.wrap(Cid.parse(cid).multihash().digest());
      List<ByteBuffer> data = BlockLinks.fields(node, FIRST_FIELD);
      String text = data.isEmpty() ? "" : US_ASCII.decode(data.getFirst()).toString();
      return text.startsWith(LABEL_PREFIX) ? text.substring(LABEL_PREFIX.length()) : null;
    } catch (IOException | ProblemException _) {
      // A guard is always valid DAG-PB.
      return null;
    }
  }

  /// Returns a link that protects one block without the blocks below it.
  public static Cid blockOnly(Cid cid) {
    return Cid.v1(Cid.RAW, cid.multihash());
  }

  /// Encodes `PBNode {Links: [{Hash: link}, …], Data: label}`.
  static byte[] encode(Collection<Cid> links, String label) {
    ByteArrayOutputStream node = new ByteArrayOutputStream();
    for (Cid link : links) {
      node.writeBytes(field(BlockLinks.LINK, field(FIRST_FIELD, link.bytes())));
    }
    node.writeBytes(field(FIRST_FIELD, (LABEL_PREFIX + label).getBytes(US_ASCII)));
    return node.toByteArray();
  }

  private static byte[] field(int tag, byte[] value) {
    ByteArrayOutputStream field = new ByteArrayOutputStream();
    field.write(tag);
    int length = value.length;
    for (; length > 0x7F; length >>>= 7) {
      field.write(length | 0x80);
    }
    field.write(length);
    field.writeBytes(value);
    return field.toByteArray();
  }
}
