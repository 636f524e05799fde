package dev.pinfold.gateway;

import dev.pinfold.content.car.CarFormat;
import dev.pinfold.content.car.CarReader.Section;
import dev.pinfold.gateway.dag.FilePart;
import dev.pinfold.model.Cid;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rebuilds the leaf blocks of a file from its bytes. Kubo sends those with a third of the CPU time
/// that it needs for the same blocks in a CAR response.
///
/// A DAG-PB leaf gets the envelope that Kubo's default layout has. If the real block has another
/// one, or is not a leaf, the result fails its hash although the daemon has no damage.
final class LeafStream implements BlockStream {

  /// The largest chunk that Kubo creates. A larger part of a file has children.
  static final int LEAF_BYTES_MAX = 2 << 20;

  // The Protocol Buffers tags of the node's data, and of the UnixFS type, data and file size.
  private static final int NODE_DATA = 0x0a;
  private static final byte[] FILE_DATA = {0x08, 0x02, 0x12};
  private static final int FILE_SIZE = 0x18;

  private static final byte[] NONE = {};

  private final InputStream body;
  private final Iterator<FilePart> leaves;
  private byte[] prefix = NONE;
  private byte[] suffix = NONE;
  private byte[] block = NONE;

  /// @param body the whole content of the leaves
  LeafStream(InputStream body, List<FilePart> leaves) {
    this.body = body;
    this.leaves = leaves.iterator();
  }

  @Override
  public @Nullable Section next() {
    if (!leaves.hasNext()) {
      return null;
    }
    FilePart leaf = leaves.next();
    int size = (int) leaf.size();
    byte[] length = CarFormat.varint(size);
    boolean raw = leaf.cid().codec() == Cid.RAW;
    suffix = raw ? NONE : joined(FILE_SIZE, length);
    int data = FILE_DATA.length + length.length + size + suffix.length;
    prefix = raw ? NONE : joined(NODE_DATA, CarFormat.varint(data), FILE_DATA, length);
    return new Section(leaf.cid(), prefix.length + size + suffix.length);
  }

  private static byte[] joined(int tag, byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  /// Reuses the array of the previous leaf, which has been written to the reader by now.
  @Override
  public byte[] data(Section section) throws IOException {
    if (block.length != section.bytes()) {
      block = new byte[(int) section.bytes()];
    }
    System.arraycopy(prefix, 0, block, 0, prefix.length);
    int size = block.length - prefix.length - suffix.length;
    if (body.readNBytes(block, prefix.length, size) < size) {
      throw new EOFException("the file is truncated");
    }
    System.arraycopy(suffix, 0, block, prefix.length + size, suffix.length);
    return block;
  }
}
