package dev.pinfold.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.github.luben.zstd.ZstdOutputStream;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.junit.jupiter.api.Test;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

class PlainInputTest {

  private static final String TEXT = "{\"name\":\"Zoë\"}\n".repeat(2_000);

  private interface Packer {
    OutputStream over(OutputStream out) throws IOException;
  }

  private static final List<Packer> PACKERS =
      List.of(
          GZIPOutputStream::new,
          out -> new ZstdOutputStream(out).setChecksum(true),
          out -> new XZOutputStream(out, new LZMA2Options(9)));

  private static byte[] packed(Packer packer, byte[] plain) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = packer.over(bytes)) {
      out.write(plain);
    }
    return bytes.toByteArray();
  }

  private static String read(byte[]... parts) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    try (InputStream in =
        new PlainInput(
            new ByteArrayInputStream(all.toByteArray()),
            StandardCharsets.UTF_8,
            "pinfold import -")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void unpacksEveryPart() throws IOException {
    for (Packer packer : PACKERS) {
      byte[] packed = packed(packer, TEXT.getBytes(StandardCharsets.UTF_8));
      assertEquals(TEXT + TEXT, read(packed, packed));
      assertEquals(TEXT, read(packed(GZIPOutputStream::new, packed)));
    }
  }

  @Test
  void saysThatPackedDataIsBroken() throws IOException {
    for (Packer packer : PACKERS) {
      byte[] packed = packed(packer, TEXT.getBytes(StandardCharsets.UTF_8));
      byte[] damaged = packed.clone();
      damaged[packed.length / 2] ^= 0x55;
      assertThrows(ZipException.class, () -> read(damaged));
      assertThrows(IOException.class, () -> read(Arrays.copyOf(packed, packed.length - 9)));
    }
  }

  @Test
  void readsTextAsItIsMarked() throws IOException {
    for (Charset charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      Problem unmarked =
          assertThrows(ProblemException.class, () -> read(TEXT.getBytes(charset))).problem();
      assertEquals(ErrorCodes.NOT_UTF8, unmarked.code());
      assertEquals(TEXT, read(("\uFEFF" + TEXT).getBytes(charset)));
    }
    assertEquals(TEXT, read(("\uFEFF" + TEXT).getBytes(StandardCharsets.UTF_8)));
    assertEquals("", read());
    assertEquals("B", read(new byte[] {'B'}));
    assertEquals("BZ", read(new byte[] {'B', 'Z'}));
  }

  @Test
  void namesTheCommandThatUnpacks() {
    ProblemException refused =
        assertThrows(ProblemException.class, () -> read(new byte[] {'B', 'Z', 'h', '9', 1}));
    assertEquals(ErrorCodes.UNKNOWN_COMPRESSION, refused.problem().code());
    assertEquals("bzip2 -dc FILE | pinfold import -", refused.problem().details().get("next"));
  }
}
