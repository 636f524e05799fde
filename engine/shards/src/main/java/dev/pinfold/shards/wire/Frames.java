package dev.pinfold.shards.wire;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Splits messages into frames on a link. The last byte of each frame gives its type.
final class Frames {
  private static final int BYTES_MAX = 1 << 20;

  /// The maximum message size, which exceeds that of the largest transaction.
  private static final int MESSAGE_BYTES_MAX = 512 << 20;

  private static final byte LAST = 0;
  private static final byte MORE = 1;
  private static final byte PROBLEM = 2;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private Frames() {}

  static void send(Link link, Object message) {
    byte[] json = Json.encode(message);
    for (int from = 0; from < json.length; from += BYTES_MAX) {
      int to = Math.min(json.length, from + BYTES_MAX);
      byte[] frame = Arrays.copyOfRange(json, from, to + 1);
      frame[to - from] = to < json.length ? MORE : message instanceof Problem ? PROBLEM : LAST;
      link.send(frame);
    }
  }

  /// A received message.
  record Message(byte[] json, boolean isProblem) {}

  /// Returns the next message, or null if none starts before the timeout.
  static @Nullable Message poll(Link link, Duration timeout) {
    byte[] frame = link.poll(timeout);
    if (frame == null) {
      return null;
    }
    ByteArrayOutputStream json = new ByteArrayOutputStream(frame.length);
    while (true) {
      json.write(frame, 0, frame.length - 1);
      byte kind = frame[frame.length - 1];
      if (kind != MORE) {
        return new Message(json.toByteArray(), kind == PROBLEM);
      }
      if (json.size() > MESSAGE_BYTES_MAX) {
        link.close();
        throw new ProblemException(
            Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.MESSAGE_TOO_LARGE,
                "a message between nodes exceeds the limit of " + MESSAGE_BYTES_MAX + " bytes"));
      }
      frame = link.receive(TIMEOUT);
    }
  }
}
