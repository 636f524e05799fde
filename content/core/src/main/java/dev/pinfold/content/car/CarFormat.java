package dev.pinfold.content.car;

import dev.pinfold.model.Cid;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// Encodes the parts of a CAR file of version 1.
public final class CarFormat {

  /// The CBOR of `{"roots":` and of `"version":1}`, and the tag of a link.
  private static final byte[] ROOTS = HexFormat.of().parseHex("a265726f6f7473");
  private static final byte[] VERSION = HexFormat.of().parseHex("6776657273696f6e01");
  private static final byte[] LINK = HexFormat.of().parseHex("d82a");

  private static final int BYTES = 2 << 5;
  private static final int ARRAY = 4 << 5;

  private CarFormat() {}

  /// Returns the header for at most 65,535 roots, with its length.
  public static byte[] header(List<Cid> roots) {
    ByteArrayOutputStream cbor = new ByteArrayOutputStream();
    cbor.writeBytes(ROOTS);
    head(cbor, ARRAY, roots.size());
    for (Cid root : roots) {
      cbor.writeBytes(LINK);
      head(cbor, BYTES, root.bytes().length + 1);
      cbor.write(0);
      cbor.writeBytes(root.bytes());
    }
    cbor.writeBytes(VERSION);
    return withLength(cbor.toByteArray(), 0);
  }

  /// Returns the bytes that precede a block's data.
  public static byte[] sectionStart(Cid cid, int dataBytes) {
    return withLength(cid.bytes(), dataBytes);
  }

  /// Returns a file that consists of a header and a range of sections.
  public static byte[] file(byte[] header, byte[] sections, int from, int to) {
    byte[] file = Arrays.copyOf(header, header.length + to - from);
    System.arraycopy(sections, from, file, header.length, to - from);
    return file;
  }

  /// Encodes a length as CAR files and Protocol Buffers do.
  public static byte[] varint(int length) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(5);
    int rest = length;
    for (; rest >= 0x80; rest >>>= 7) {
      out.write(rest | 0x80);
    }
    out.write(rest);
    return out.toByteArray();
  }

  private static byte[] withLength(byte[] start, int following) {
    return file(varint(start.length + following), start, 0, start.length);
  }

  private static void head(ByteArrayOutputStream cbor, int type, int length) {
    if (length < 24) {
      cbor.write(type | length);
    } else if (length < 256) {
      cbor.write(type | 24);
      cbor.write(length);
    } else {
      cbor.write(type | 25);
      cbor.write(length >> 8);
      cbor.write(length);
    }
  }
}
