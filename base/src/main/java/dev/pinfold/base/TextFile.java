package dev.pinfold.base;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.Serial;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ProxyReader;
import org.apache.commons.io.input.ReaderInputStream;

/// Decodes the text files that users supply. A byte order mark selects UTF-8, UTF-16 or UTF-32, and
/// is removed.
public final class TextFile {

  private static final int BYTES_MAX = 1 << 20;

  private TextFile() {}

  /// Reports a file that is too large or wrongly encoded. The message never quotes its content.
  public static final class InvalidTextException extends IOException {
    @Serial private static final long serialVersionUID = 1L;

    private InvalidTextException(String name, String cause) {
      super(name + " " + cause);
    }
  }

  /// Reads a file of at most 1 MiB.
  public static String read(Path file) throws IOException {
    return read(file, BYTES_MAX);
  }

  /// Reads a file, which must be valid UTF-8 unless it has a byte order mark.
  public static String read(Path file, int bytesMax) throws IOException {
    return decode(readUtf8(file, bytesMax), file.toString());
  }

  /// Decodes UTF-8, and names the first invalid line.
  ///
  /// @param name the subject of the error message
  public static String decode(byte[] bytes, String name) throws InvalidTextException {
    CharBuffer text = CharBuffer.allocate(bytes.length);
    boolean invalid = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
    String decoded = text.flip().toString();
    if (invalid) {
      throw new InvalidTextException(
          name,
          "is not valid UTF-8 on line " + (decoded + "?").lines().count() + "; save it as UTF-8");
    }
    return decoded;
  }

  /// Reads a file through [#asUtf8].
  public static byte[] readUtf8(Path file, int bytesMax) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new InvalidTextException(
            file.toString(), "is larger than " + SizeText.print(bytesMax));
      }
      return asUtf8(new ByteArrayInputStream(bytes), UTF_8, file.toString()).readAllBytes();
    }
  }

  /// Converts a stream to UTF-8. Input in UTF-8 is not validated, so that the caller can reject
  /// single lines.
  ///
  /// @param unmarked the encoding of a stream without a byte order mark
  /// @param name the subject of error messages
  public static InputStream asUtf8(InputStream raw, Charset unmarked, String name)
      throws IOException {
    BOMInputStream marked =
        BOMInputStream.builder()
            .setInputStream(raw)
            .setByteOrderMarks(
                ByteOrderMark.UTF_8,
                ByteOrderMark.UTF_16LE,
                ByteOrderMark.UTF_16BE,
                ByteOrderMark.UTF_32LE,
                ByteOrderMark.UTF_32BE)
            .get();
    Charset charset = marked.hasBOM() ? Charset.forName(marked.getBOMCharsetName()) : unmarked;
    if (charset.equals(UTF_8)) {
      InputStream in = new BufferedInputStream(marked);
      in.mark(2);
      int first = in.read();
      if (first == 0 || in.read() == 0) {
        throw new InvalidTextException(
            name, "is binary, or UTF-16 or UTF-32 without a byte order mark; save it as UTF-8");
      }
      in.reset();
      return in;
    }
    Reader reader =
        new ProxyReader(new InputStreamReader(marked, charset.newDecoder())) {
          @Override
          protected void handleIOException(IOException e) throws IOException {
            throw e instanceof CharacterCodingException
                ? new InvalidTextException(name, "is not valid " + charset + "; save it as UTF-8")
                : e;
          }
        };
    return ReaderInputStream.builder().setReader(reader).setCharset(UTF_8).get();
  }
}
