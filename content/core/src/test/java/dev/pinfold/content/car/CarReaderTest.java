package dev.pinfold.content.car;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Reading CAR files of both versions, and damaged ones.
class CarReaderTest {

  private static final Cid ONE =
      Cid.parse("bafkreidwslb22nkaxoadyaqlhlxgntmiq4jdenhkbrxhcq6avxlt75br5u");
  private static final int INDEX_BYTES = 9;

  private final List<String> seen = new ArrayList<>();

  private static byte[] version1() {
    String cid = HexFormat.of().formatHex(ONE.bytes());
    return HexFormat.of()
        .parseHex(
            "3aa265726f6f747381d82a582500" + cid + "6776657273696f6e01" + "27" + cid + "6f6e65");
  }

  private static byte[] version2() {
    byte[] car = version1();
    return ByteBuffer.allocate(60 + car.length + INDEX_BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(HexFormat.of().parseHex("0aa16776657273696f6e02"))
        .putLong(27, 60)
        .putLong(35, car.length)
        .put(60, car)
        .array();
  }

  private byte[] copy(byte[] car) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    CarReader.copy(
        new ByteArrayInputStream(car),
        out,
        new CarReader.Listener() {
          @Override
          public void root(Cid cid) {
            seen.add("root " + cid);
          }

          @Override
          public void block(Cid cid, long bytes) {
            seen.add(bytes + " " + cid);
          }
        });
    return out.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void copy_ofEitherVersion_writesVersion1(int version) throws IOException {
    assertArrayEquals(version1(), copy(version == 1 ? version1() : version2()));
    assertEquals(List.of("root " + ONE, "3 " + ONE), seen);
  }

  @Test
  void copy_ofATruncatedFile_fails() {
    for (int length = 0; length < version2().length - INDEX_BYTES; length++) {
      byte[] car = Arrays.copyOf(version2(), length);
      assertEquals(
          "invalid_car", assertThrows(ProblemException.class, () -> copy(car)).problem().code());
    }
  }

  @Test
  void copy_withAnyByteChanged_failsOnlyAsInvalid() throws IOException {
    for (int at = 0; at < version2().length; at++) {
      for (int value : new int[] {0, 1, 0x40, 0x7f, 0x80, 0xff}) {
        byte[] car = version2();
        car[at] = (byte) value;
        try {
          assertTrue(copy(car).length <= car.length);
        } catch (ProblemException e) {
          assertEquals("invalid_car", e.problem().code());
        }
      }
    }
  }
}
