package dev.pinfold.node.config.value;

import dev.pinfold.base.SizeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads small text files in UTF-8, UTF-16 or UTF-32, with or without a byte order mark.
public final class TextFile {

  static final int BYTES_MAX = 1 << 20;

  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private TextFile() {}

  /// Returns the file's text without a byte order mark.
  /// @throws UnsuitableValueException if the file is too large or uses another encoding
  public static String read(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    }
    if (bytes.length > BYTES_MAX) {
      throw new UnsuitableValueException(file + " is larger than " + SizeText.print(BYTES_MAX));
    }
    Charset encoding = encoding(bytes);
    CharBuffer text = CharBuffer.allocate(bytes.length);
    CoderResult result = encoding.newDecoder().decode(ByteBuffer.wrap(bytes), text, true);
    text.flip();
    if (result.isError()) {
      long line = 1 + text.chars().filter(c -> c == '\n').count();
      throw new UnsuitableValueException(
          file + " is not valid " + encoding + " on line " + line + "; save it as UTF-8");
    }
    return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK
        ? text.subSequence(1, text.length()).toString()
        : text.toString();
  }

  /// Detects the encoding as YAML specifies: from the byte order mark, or from the zero bytes
  /// around an ASCII first character.
  private static Charset encoding(byte[] bytes) {
    int first = at(bytes, 0);
    int second = at(bytes, 1);
    boolean zerosFollow = at(bytes, 2) == 0 && at(bytes, 3) == 0;
    if (first == 0 && second == 0) {
      return StandardCharsets.UTF_32BE;
    }
    boolean little = (first == 0xFF && second == 0xFE) || second == 0;
    if (little) {
      return zerosFollow ? StandardCharsets.UTF_32LE : StandardCharsets.UTF_16LE;
    }
    return first == 0 || (first == 0xFE && second == 0xFF)
        ? StandardCharsets.UTF_16BE
        : StandardCharsets.UTF_8;
  }

  private static int at(byte[] bytes, int place) {
    return place < bytes.length ? bytes[place] & 0xFF : -1;
  }
}
