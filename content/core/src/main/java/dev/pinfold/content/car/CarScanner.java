package dev.pinfold.content.car;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.model.Cid;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Passes a multipart body through unchanged, and collects the roots and file names of the CAR
/// files in it. Only the beginning of each part is buffered.
public final class CarScanner extends InputStream {

  /// Enough for a part's headers and a CAR header with the most roots that an upload may have.
  private static final int PREFIX_BYTES_MAX = 512 << 10;

  private static final Pattern BOUNDARY = parameter("boundary");
  private static final Pattern FILE_NAME = parameter("filename");
  private static final Pattern END_OF_HEADERS = Pattern.compile("\n\r?\n");

  private final InputStream body;
  private final byte[] delimiter;
  private final int rootsMax;
  private final ByteArrayOutputStream prefix = new ByteArrayOutputStream();
  private final Map<Cid, String> roots = new LinkedHashMap<>();

  /// The number of delimiter bytes matched so far. The first delimiter needs no line break.
  private int matched = 1;

  /// @param rootsMax the number of roots above which further files are not examined
  public CarScanner(InputStream body, String contentType, int rootsMax) {
    this.rootsMax = rootsMax;
    this.body = body;
    this.delimiter = ("\n--" + find(BOUNDARY, contentType)).getBytes(ISO_8859_1);
  }

  private static Pattern parameter(String name) {
    return Pattern.compile(
        ";\\s*" + name + "=(?:\"([^\"]*)\"|([^;\\s]+))", Pattern.CASE_INSENSITIVE);
  }

  private static String find(Pattern parameter, String header) {
    Matcher found = parameter.matcher(header);
    return found.find() ? Objects.requireNonNullElse(found.group(1), found.group(2)) : "";
  }

  /// Returns each root found so far, with the name of its file.
  public synchronized Map<Cid, String> roots() {
    return new LinkedHashMap<>(roots);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count = body.read(bytes, offset, length);
    if (count > 0) {
      scan(bytes, offset, offset + count);
    }
    return count;
  }

  private synchronized void scan(byte[] bytes, int from, int to) {
    int start = from;
    for (int i = from; i < to; i++) {
      // The line break occurs only at the start of the delimiter, so no backtracking is needed.
      matched = bytes[i] == delimiter[matched] ? matched + 1 : bytes[i] == '\n' ? 1 : 0;
      if (matched == delimiter.length) {
        buffer(bytes, start, i + 1);
        endPart();
        start = i + 1;
        matched = 0;
      }
    }
    buffer(bytes, start, to);
  }

  private void buffer(byte[] bytes, int from, int to) {
    prefix.write(bytes, from, Math.min(to - from, PREFIX_BYTES_MAX - prefix.size()));
  }

  private void endPart() {
    byte[] part = prefix.toByteArray();
    prefix.reset();
    Matcher headers = END_OF_HEADERS.matcher(new String(part, ISO_8859_1));
    // The caller rejects an upload that exceeds the limit.
    if (headers.find() && roots.size() <= rootsMax) {
      String name = decode(find(FILE_NAME, new String(part, 0, headers.start(), UTF_8)));
      CarHeader.roots(ByteBuffer.wrap(part).position(headers.end()))
          .forEach(root -> roots.putIfAbsent(root, name));
    }
  }

  /// Decodes a file name as Kubo does: it is URL-encoded, or else taken literally.
  private static String decode(String name) {
    try {
      return URLDecoder.decode(name, UTF_8);
    } catch (IllegalArgumentException _) {
      return name;
    }
  }
}
