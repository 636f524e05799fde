package dev.pinfold.replication.link;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/// The purpose of a link. The constant names are part of the wire format.
public enum Topic {
  /// Gets a member's status. This is the only topic open to callers outside the cluster.
  REPORT,
  /// Gets a member's Raft term, once per request frame.
  TERM,
  /// Gets the leader's last journal entry, after it has confirmed its leadership.
  END,
  /// Asks the leader to admit a voter.
  JOIN,
  CHECKPOINT,
  /// Application traffic.
  TENANT,
  /// Measures the network.
  PROBE;

  private static final class Frames implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] frame) {
      return new ByteArrayInputStream(frame);
    }

    @Override
    public byte[] parse(InputStream in) {
      try {
        return in.readNBytes(in.available());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  static final String SERVICE = "pinfold.Member";

  MethodDescriptor<byte[], byte[]> method() {
    return MethodDescriptor.newBuilder(new Frames(), new Frames())
        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
        .setFullMethodName(SERVICE + "/" + name())
        .build();
  }
}
