package dev.pinfold.content.car;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the roots from the header of a CAR file of version 1.
final class CarHeader {

  // CBOR major types.
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;

  private CarHeader() {}

  /// Returns the roots, or null if the header is invalid.
  static @Nullable List<Cid> roots(ByteBuffer file) {
    try {
      return read(file.slice());
    } catch (BufferUnderflowException
        | IndexOutOfBoundsException
        | IllegalArgumentException
        | ProblemException _) {
      return null;
    }
  }

  private static List<Cid> read(ByteBuffer file) {

    for (int fields = argument(file, MAP); fields > 0; fields--) {
      if (new String(string(file, TEXT), StandardCharsets.UTF_8).equals("roots")) {
        List<Cid> roots = new ArrayList<>();
        for (int left = argument(file, ARRAY); left > 0; left--) {
          argument(file, TAG);
          byte[] link = string(file, BYTES);
          // A DAG-CBOR link is a zero byte followed by the CID.
          roots.add(Cid.of(Arrays.copyOfRange(link, 1, link.length)));
        }
        return roots;
      }
      // The only other field is the version, which fits in one byte.
      file.get();
    }
    return List.of();
  }

  private static byte[] string(ByteBuffer cbor, int type) {
    byte[] bytes = new byte[argument(cbor, type)];
    cbor.get(bytes);
    return bytes;
  }

  /// Reads the head of a CBOR item and returns its length or value, which must fit in 16 bits.
  private static int argument(ByteBuffer cbor, int type) {
    int head = cbor.get() & 0xff;
    int info = head & 31;
    if (head >> 5 != type || info > 25) {
      throw new IllegalArgumentException("unexpected CBOR item " + head);
    }
    return info < 24 ? info : info == 24 ? cbor.get() & 0xff : cbor.getShort() & 0xffff;
  }
}
