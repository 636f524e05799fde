package dev.pinfold.replication.log;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// An entry of the log.
///
/// ```
/// kind:1 tenure:8 serial:8 content
/// ```
///
/// @param tenure of the leader that made it: random
/// @param serial its place among those of the tenure, from 0
public record Proposal(Kind kind, long tenure, long serial, ByteString content) {

  /// The most content of one. A longer entry of the journal is proposed in parts.
  public static final int CONTENT_BYTES_MAX = 1 << 20;

  private static final int HEAD = 17;

  /// What an entry is for. The codes are on disk: never reused.
  public enum Kind {
    /// A tenure begins, and that before it has ended.
    BEGIN(1),
    /// A part of an entry of the journal; more follows.
    PART(2),
    /// An entry of the journal, or its last part.
    ENTRY(3),
    /// The [Charter] from here on.
    CHARTER(4);

    private final int code;

    Kind(int code) {
      this.code = code;
    }
  }

  ByteString encode() {
    return ByteString.copyFrom(
            ByteBuffer.allocate(HEAD).put((byte) kind.code).putLong(tenure).putLong(serial).array())
        .concat(content);
  }

  static Proposal decode(ByteString bytes) {
    ByteBuffer head = bytes.substring(0, HEAD).asReadOnlyByteBuffer();
    byte code = head.get();
    for (Kind kind : Kind.values()) {
      if (kind.code == code) {
        return new Proposal(kind, head.getLong(), head.getLong(), bytes.substring(HEAD));
      }
    }
    throw new ProblemException(
        Problem.of(
            Problem.Kind.INVALID,
            "format_newer",
            "the log has an entry of kind " + code + ": use a newer Pinfold"));
  }
}
