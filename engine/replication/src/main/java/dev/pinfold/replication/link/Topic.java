package dev.pinfold.replication.link;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/// What a link is opened for. The names are on the wire.
public enum Topic {
  /// How a member is. The only one that members of other clusters, or of none, may ask for.
  REPORT,
  /// Its term, as often as it is asked.
  TERM,
  /// The last entry of a leader that has made sure of being it.
  END,
  /// The leader is to let a member in.
  JOIN,
  CHECKPOINT,
  /// Whatever the program above has to say.
  TENANT;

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
