package dev.pinfold.http.form;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a multipart body in constant memory. As a stream, it returns the content of the current
/// part. It splits a body as Go's `mime/multipart` does, which Kubo uses.
///
/// Jetty's `MultiPart.Parser` (12.1.16) is not usable here: it inserts a line feed if a part starts
/// with `-` and a read ends there, which would change the file's CID.
final class MultipartReader extends InputStream {

  private static final int HEADER_BYTES_MAX = 64 << 10;
  private static final int HEADERS_MAX = 32;
  private static final int BOUNDARY_BYTES_MAX = 256;

  private final InputStream in;
  private final String boundary;
  private final byte[] buffer = new byte[32 << 10];
  private int start;
  private int end;
  private int headerBytes;

  /// The line break and the boundary that end a part; empty before the first part.
  private byte[] delimiter = new byte[0];

  /// How far the search for the delimiter advances, by the last byte of its window (Horspool).
  private final int[] shifts = new int[256];

  private boolean inPart;

  MultipartReader(InputStream in, String contentType) {
    String given = PartHeaders.parameter(contentType, "boundary");
    if (given == null || given.isEmpty() || given.length() > BOUNDARY_BYTES_MAX) {
      throw malformed("the Content-Type has no valid boundary");
    }
    this.in = in;
    this.boundary = "--" + given;
  }

  /// Skips to the next part and returns its headers. After the last part, reads the body to its end
  /// and returns null.
  @Nullable PartHeaders next() throws IOException {
    if (inPart) {
      transferTo(OutputStream.nullOutputStream());
    }
    headerBytes = 0;
    String line = line();
    while (delimiter.length == 0 && !line.startsWith(boundary)) {
      line = line();
    }
    if (line.stripTrailing().equals(boundary + "--")) {
      in.transferTo(OutputStream.nullOutputStream());
      return null;
    }
    if (!line.stripTrailing().equals(boundary)) {
      throw malformed("a part contains the boundary");
    }
    if (delimiter.length == 0) {
      delimiter = ((line.endsWith("\r") ? "\r\n" : "\n") + boundary).getBytes(ISO_8859_1);
      Arrays.fill(shifts, delimiter.length);
      for (int i = 0; i < delimiter.length - 1; i++) {
        shifts[Byte.toUnsignedInt(delimiter[i])] = delimiter.length - 1 - i;
      }
    }
    PartHeaders headers = headers();
    // An empty part may omit the line break before the next boundary.
    requireBytes(boundary.length() + 2);
    inPart = !isDelimiter(start, lineBreakBytes());
    return headers;
  }

  private PartHeaders headers() throws IOException {
    List<String> lines = new ArrayList<>();
    int count = 0;
    for (String line = line(); !line.isBlank(); line = line()) {
      if (++count > HEADERS_MAX) {
        throw UploadLimit.exceeded("header lines in a part", HEADERS_MAX);
      }
      if (Character.isWhitespace(line.charAt(0)) && !lines.isEmpty()) {
        lines.add(lines.removeLast() + " " + line.strip());
      } else if (line.indexOf(':') > 0) {
        lines.add(line.strip());
      } else {
        throw malformed("a part has an invalid header");
      }
    }
    return new PartHeaders(lines);
  }

  /// Reads up to a line feed or the end of the body.
  private String line() throws IOException {
    requireBytes(1);
    StringBuilder line = new StringBuilder();
    while (fill(1)) {
      if (++headerBytes > HEADER_BYTES_MAX) {
        throw UploadLimit.exceeded("bytes in the headers of a part", HEADER_BYTES_MAX);
      }
      char next = (char) (buffer[start++] & 0xff);
      if (next == '\n') {
        break;
      }
      line.append(next);
    }
    return line.toString();
  }

  /// Returns whether the current part has unread content.
  boolean hasContent() throws IOException {
    if (inPart) {
      requireBytes(delimiter.length + 2);
      if (isDelimiter(start, 0)) {
        start += lineBreakBytes();
        inPart = false;
      }
    }
    return inPart;
  }

  @Override
  public int read() throws IOException {
    return hasContent() ? buffer[start++] & 0xff : -1;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!hasContent()) {
      return -1;
    }
    // The last bytes in the buffer may be the start of a delimiter.
    int most = Math.min(length, end - start - delimiter.length - 1);
    int count = 1;
    while (count < most && !isDelimiter(start + count, 0)) {
      count += shifts[Byte.toUnsignedInt(buffer[start + count + delimiter.length - 1])];
    }
    count = Math.min(count, most);
    System.arraycopy(buffer, start, bytes, offset, count);
    start += count;
    return count;
  }

  private int lineBreakBytes() {
    return delimiter.length - boundary.length();
  }

  /// @param skipped the number of leading delimiter bytes that are not expected
  private boolean isDelimiter(int at, int skipped) {
    int after = at + delimiter.length - skipped;
    return buffer[at] == delimiter[skipped]
        && Arrays.equals(buffer, at, after, delimiter, skipped, delimiter.length)
        && (" \t\r\n".indexOf(buffer[after]) >= 0
            || (buffer[after] == '-' && buffer[after + 1] == '-'));
  }

  private void requireBytes(int count) throws IOException {
    if (!fill(count)) {
      throw malformed("the final boundary is missing");
    }
  }

  private boolean fill(int count) throws IOException {
    while (end - start < count) {
      System.arraycopy(buffer, start, buffer, 0, end - start);
      end -= start;
      start = 0;
      int read = in.read(buffer, end, buffer.length - end);
      if (read < 0) {
        return false;
      }
      end += read;
    }
    return true;
  }

  static ProblemException malformed(String reason) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID, ErrorCodes.MALFORMED_BODY, "The multipart form is invalid.")
            .with("reason", reason));
  }
}
