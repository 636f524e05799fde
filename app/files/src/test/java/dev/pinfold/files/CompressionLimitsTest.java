package dev.pinfold.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.Zstd;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

@Tag("imports")
class CompressionLimitsTest {

  private static final byte[] TEXT = {'a', 'b', 'c'};

  private static byte[] gzip(byte[] plain, int layers) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(plain);
    }
    return layers == 1 ? packed.toByteArray() : gzip(packed.toByteArray(), layers - 1);
  }

  private static ByteArrayOutputStream repeated(byte[] part, int times) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (int i = 0; i < times; i++) {
      all.writeBytes(part);
    }
    return all;
  }

  private static InputStream open(byte[] file) {
    return new PlainInput(new ByteArrayInputStream(file), StandardCharsets.UTF_8, "test");
  }

  private static String failure(byte[] file) throws IOException {
    try (InputStream in = open(file)) {
      return assertThrows(
              ProblemException.class, () -> in.transferTo(OutputStream.nullOutputStream()))
          .problem()
          .code();
    }
  }

  @Test
  void layersAreLimited() throws IOException {
    assertArrayEquals(TEXT, open(gzip(TEXT, 8)).readAllBytes());
    assertEquals(ErrorCodes.TOO_COMPRESSED, failure(gzip(TEXT, 9)));
  }

  @Test
  void expansionIsLimited() throws IOException {
    // Zeros would be rejected as binary before they reach the limit.
    byte[] mebibyte = "a".repeat(1 << 20).getBytes(StandardCharsets.UTF_8);
    byte[] twoGibibytes = repeated(Zstd.compress(mebibyte), 2 << 10).toByteArray();
    assertEquals(ErrorCodes.TOO_COMPRESSED, failure(gzip(twoGibibytes, 1)));
  }

  @Test
  void emptyGzipMembersNeedNoStack() throws IOException {
    ByteArrayOutputStream file = repeated(gzip(new byte[0], 1), 50_000);
    file.writeBytes(gzip(TEXT, 1));
    assertArrayEquals(TEXT, open(file.toByteArray()).readAllBytes());
  }

  @Test
  void theXzDictionaryIsReservedOnce() throws IOException {
    ByteArrayOutputStream stream = new ByteArrayOutputStream();
    try (OutputStream out = new XZOutputStream(stream, new LZMA2Options(1))) {
      out.write(TEXT);
    }
    AtomicLong reserved = new AtomicLong();
    InputStream file = new ByteArrayInputStream(repeated(stream.toByteArray(), 5).toByteArray());
    assertEquals(
        15,
        new PlainInput(file, StandardCharsets.UTF_8, "test", reserved::addAndGet)
            .readAllBytes()
            .length);
    assertEquals(1 << 20, reserved.get());
  }

  @Test
  void anInterruptStopsDecompression() throws IOException {
    InputStream in = open(gzip(TEXT, 1));
    Thread.currentThread().interrupt();
    Operation.interruptible().execute(() -> assertThrows(ProblemException.class, in::read));
    assertTrue(Thread.interrupted());
  }
}
