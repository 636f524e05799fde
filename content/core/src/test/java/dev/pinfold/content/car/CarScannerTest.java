package dev.pinfold.content.car;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.Cid;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Finding the roots of CAR files in a multipart body.
class CarScannerTest {

  private static final Cid ONE =
      Cid.parse("bafkreidwslb22nkaxoadyaqlhlxgntmiq4jdenhkbrxhcq6avxlt75br5u");
  private static final Cid TWO =
      Cid.parse("bafkreib7ytgp45cyodrmbwm7ohzq74dfnsg63va4yhl5hu3wwdn6nbpc6m");

  private static byte[] header(Cid root) {
    HexFormat hex = HexFormat.of();
    return hex.parseHex(
        "3aa265726f6f747381d82a582500" + hex.formatHex(root.bytes()) + "6776657273696f6e01");
  }

  private static byte[] version2(byte[] car) {
    int offset = 60;
    return ByteBuffer.allocate(offset + car.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(HexFormat.of().parseHex("0aa16776657273696f6e02"))
        .putLong(27, offset)
        .put(offset, car)
        .array();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 1 << 20})
  void rootsAreFoundHoweverTheBodyIsSplit(int readSize) throws IOException {
    byte[] body =
        ("--b c\r\nContent-Disposition: form-data; name=file; filename=\"100%\"\r\n\r\n"
                + new String(header(ONE), ISO_8859_1)
                + "\n--b\n\n--".repeat(100_000)
                + "\r\n--b c\nContent-Disposition: form-data; filename=a%20b\n\n"
                + new String(version2(header(TWO)), ISO_8859_1)
                + "\n--b c--")
            .getBytes(ISO_8859_1);
    CarScanner scanner =
        new CarScanner(
            new ByteArrayInputStream(body), "multipart/form-data; boundary=\"b c\"", 1_000);
    ByteArrayOutputStream passed = new ByteArrayOutputStream();
    byte[] part = new byte[readSize];
    for (int length = scanner.read(part); length >= 0; length = scanner.read(part)) {
      passed.write(part, 0, length);
    }
    assertArrayEquals(body, passed.toByteArray());
    assertEquals(Map.of(ONE, "100%", TWO, "a b"), scanner.roots());
  }

  @Test
  void truncatedHeaderHasNoRoots() {
    byte[] car = version2(header(ONE));
    for (int length = 0; length < car.length - "gversion1".length(); length++) {
      assertEquals(List.of(), CarHeader.roots(ByteBuffer.wrap(car, 0, length)));
    }
  }
}
