package dev.pinfold.content.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// Reads newline-delimited JSON objects, with a limit on the line length.
public final class JsonLines {

  /// The response violates the protocol. Retrying the request would not help.
  public static final class BadAnswerException extends IOException {
    private static final long serialVersionUID = 1L;

    public BadAnswerException(String message) {
      super(message);
    }
  }

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int START_BYTES = 512;

  private final InputStream in;
  private final int lineBytesMax;
  private final byte[] input = new byte[8192];
  private int at;
  private int end;
  private byte[] line = new byte[START_BYTES];
  private int length;

  public JsonLines(InputStream in, int lineBytesMax) {
    this.in = in;
    this.lineBytesMax = lineBytesMax;
  }

  /// Returns the next object, or null at the end. The final newline is optional.
  public @Nullable JsonNode next() throws IOException {
    while (readLine()) {
      if (!blank()) {
        return parse(line, length);
      }
    }
    return blank() ? null : parse(line, length);
  }

  /// Parses a whole body as one object.
  public static JsonNode object(InputStream in, int bytesMax) throws IOException {
    byte[] bytes = in.readNBytes(bytesMax + 1);
    if (bytes.length > bytesMax) {
      throw new BadAnswerException("the response exceeds " + bytesMax + " bytes");
    }
    return parse(bytes, bytes.length);
  }

  public static ObjectNode newObject() {
    return JSON.createObjectNode();
  }

  private static JsonNode parse(byte[] bytes, int length) throws BadAnswerException {
    JsonNode node;
    try {
      node = JSON.readTree(bytes, 0, length);
    } catch (JsonProcessingException e) {
      throw new BadAnswerException("not JSON: " + e.getOriginalMessage());
    } catch (IOException e) {
      throw new BadAnswerException("not JSON: " + e.getMessage());
    }
    if (!node.isObject()) {
      throw new BadAnswerException("not a JSON object");
    }
    return node;
  }

  /// Reads a line into the buffer. At the end of the input, returns false with the remaining bytes
  /// in the buffer.
  private boolean readLine() throws IOException {
    length = 0;
    while (true) {
      if (at == end) {
        end = Math.max(0, in.read(input));
        at = 0;
        if (end == 0) {
          return false;
        }
      }
      int stop = at;
      while (stop < end && input[stop] != '\n') {
        stop++;
      }
      append(stop - at);
      boolean complete = stop < end;
      at = complete ? stop + 1 : stop;
      if (complete) {
        return true;
      }
    }
  }

  private void append(int count) throws BadAnswerException {
    if (length + count > lineBytesMax) {
      throw new BadAnswerException("a response line exceeds " + lineBytesMax + " bytes");
    }
    if (length + count > line.length) {
      byte[] longer = new byte[Math.min(lineBytesMax, Math.max(2 * line.length, length + count))];
      System.arraycopy(line, 0, longer, 0, length);
      line = longer;
    }
    System.arraycopy(input, at, line, length, count);
    length += count;
  }

  private boolean blank() {
    for (int i = 0; i < length; i++) {
      if (line[i] > ' ' || line[i] < 0) {
        return false;
      }
    }
    return true;
  }
}
