package dev.pinfold.replication.log;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// The payload of a Raft log entry.
///
/// ```
/// kind:1 tenure:8 serial:8 content
/// ```
///
/// @param tenure the random id of the leader role that proposed it
/// @param serial its sequence number within that role, starting at 0
public record Proposal(Kind kind, long tenure, long serial, ByteString content) {

  /// The maximum content size. A larger journal entry is proposed in parts.
  public static final int CONTENT_BYTES_MAX = 1 << 20;

  private static final int HEAD = 17;

  /// The type of an entry. The codes are stored on disk and must never be reused.
  public enum Kind {
    /// Starts a leader role and ends the previous one.
    BEGIN(1),
    /// A part of a journal entry, other than the last.
    PART(2),
    /// A complete journal entry, or its last part.
    ENTRY(3),
    /// A new [Charter].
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
            ErrorCodes.FORMAT_NEWER,
            "the Raft log has an entry of unknown type " + code + ": upgrade Pinfold"));
  }
}
