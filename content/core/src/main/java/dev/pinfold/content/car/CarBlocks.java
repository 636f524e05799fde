package dev.pinfold.content.car;

import dev.pinfold.model.Cid;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/// Converts between blocks and CAR files that are in memory.
public final class CarBlocks {
  private CarBlocks() {}

  /// Returns a file whose root is its only block.
  public static byte[] single(Cid root, byte[] data) {
    byte[] cid = root.bytes();
    ByteArrayOutputStream header = new ByteArrayOutputStream();
    // {"roots": [tag 42 (0x00 + CID)], "version": 1}
    header.writeBytes(HexFormat.of().parseHex("a265726f6f747381d82a"));
    int length = cid.length + 1;
    header.writeBytes(
        length < 24
            ? new byte[] {(byte) (0x40 + length)}
            : length < 256
                ? new byte[] {0x58, (byte) length}
                : new byte[] {0x59, (byte) (length >> 8), (byte) length});
    header.write(0);
    header.writeBytes(cid);
    header.writeBytes(HexFormat.of().parseHex("6776657273696f6e01"));
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    section(file, header.toByteArray(), new byte[0]);
    section(file, cid, data);
    return file.toByteArray();
  }

  private static void section(ByteArrayOutputStream file, byte[] head, byte[] rest) {
    int length = head.length + rest.length;
    for (; length > 0x7f; length >>= 7) {
      file.write(length | 0x80);
    }
    file.write(length);
    file.writeBytes(head);
    file.writeBytes(rest);
  }

  /// Returns copies of the selected blocks of a file, without verifying their hashes.
  ///
  /// @throws dev.pinfold.base.ProblemException `invalid_car`
  public static Map<Cid, byte[]> select(byte[] file, Predicate<Cid> selected) {
    Map<Cid, byte[]> blocks = new LinkedHashMap<>();
    ByteArrayInputStream in = new ByteArrayInputStream(file);
    CarReader.Listener listener =
        new CarReader.Listener() {
          @Override
          public void root(Cid cid) {}

          @Override
          public void block(Cid cid, long bytes) {
            int start = file.length - in.available();
            if (bytes <= in.available() && selected.test(cid)) {
              blocks.put(cid, Arrays.copyOfRange(file, start, start + (int) bytes));
            }
          }
        };
    try {
      CarReader.copy(in, OutputStream.nullOutputStream(), listener);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return blocks;
  }
}
