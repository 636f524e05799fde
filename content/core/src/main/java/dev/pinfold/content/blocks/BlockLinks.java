package dev.pinfold.content.blocks;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Extracts the links of a block. Kubo's `refs` cannot be used for that, because it fails as a
/// whole if a linked block is missing.
final class BlockLinks {

  /// The major types of CBOR that matter here.
  private static final int BYTES = 2;

  private static final int TEXT = 3;
  private static final int TAG = 6;

  /// The protobuf tags of `PBNode.Links` and `PBLink.Hash`.
  static final int LINK = 2 << 3 | 2;

  private static final int HASH = 1 << 3 | 2;

  /// The protobuf tag of `PBLink.Tsize`.
  private static final int SIZE = 3 << 3;

  /// A link, and the size that it declares for its DAG.
  record Sized(Cid cid, long bytes) {}

  private BlockLinks() {}

  /// Returns the links of a DAG-PB block.
  static List<Cid> ofDagPb(byte[] block) throws IOException {
    return sizedOfDagPb(block).stream().map(Sized::cid).toList();
  }

  /// Returns the links of a DAG-PB block with their sizes, which are 0 if absent.
  static List<Sized> sizedOfDagPb(byte[] block) throws IOException {
    List<Sized> links = new ArrayList<>();
    for (ByteBuffer link : fields(ByteBuffer.wrap(block), LINK)) {
      List<ByteBuffer> sizes = fields(link.duplicate(), SIZE);
      long bytes = sizes.isEmpty() ? 0 : varint(sizes.getFirst());
      for (ByteBuffer hash : fields(link, HASH)) {
        byte[] cid = new byte[hash.remaining()];
        hash.get(cid);
        try {
          links.add(new Sized(Cid.of(cid), bytes));
        } catch (ProblemException e) {
          throw new IOException("a link is not a CID", e);
        }
      }
    }
    return links;
  }

  /// Returns the values of the fields with a tag. DAG-PB has only integers and byte strings.
  static List<ByteBuffer> fields(ByteBuffer message, int wanted) throws IOException {
    List<ByteBuffer> found = new ArrayList<>();
    while (message.hasRemaining()) {
      long tag = varint(message);
      int start = message.position();
      long value = varint(message);
      if ((tag & 7) == 2 && value >= 0 && value <= message.remaining()) {
        if (tag == wanted) {
          found.add(message.slice(message.position(), (int) value));
        }
        message.position(message.position() + (int) value);
      } else if ((tag & 7) != 0) {
        throw new IOException("the block is not valid DAG-PB");
      } else if (tag == wanted) {
        found.add(message.slice(start, message.position() - start));
      }
    }
    return found;
  }

  static long varint(ByteBuffer message) throws IOException {
    long value = 0;
    for (int shift = 0; shift < 64 && message.hasRemaining(); shift += 7) {
      byte next = message.get();
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IOException("the block is not valid DAG-PB");
  }

  /// Returns the links of a DAG-CBOR document that the daemon has encoded. A link is the only
  /// tagged value: a byte string of a zero and the CID.
  static List<Cid> ofDagCbor(byte[] document) {
    List<Cid> links = new ArrayList<>();
    ByteBuffer items = ByteBuffer.wrap(document);
    boolean tagged = false;
    while (items.hasRemaining()) {
      int head = Byte.toUnsignedInt(items.get());
      int type = head >> 5;
      long argument =
          switch (head & 31) {
            case 24 -> Byte.toUnsignedLong(items.get());
            case 25 -> Short.toUnsignedLong(items.getShort());
            case 26 -> Integer.toUnsignedLong(items.getInt());
            case 27 -> items.getLong();
            default -> head & 31;
          };
      if (type == BYTES || type == TEXT) {
        if (argument < 0) {
          throw new IllegalArgumentException("a string has a negative length");
        }
        int start = items.position();
        items.position(Math.toIntExact(start + argument));
        if (tagged) {
          addLink(links, Arrays.copyOfRange(document, start + 1, items.position()));
        }
      }
      tagged = type == TAG;
    }
    return links;
  }

  private static void addLink(List<Cid> links, byte[] cid) {
    try {
      links.add(Cid.of(cid));
    } catch (ProblemException _) {
      // The digest is longer than a hash: the link has inline data or names no possible block.
    }
  }
}
