package dev.pinfold.cql.scylla;

import com.datastax.oss.driver.internal.core.protocol.ByteBufPrimitiveCodec;
import com.datastax.oss.protocol.internal.Compressor;
import com.datastax.oss.protocol.internal.Frame;
import com.datastax.oss.protocol.internal.FrameCodec;
import com.datastax.oss.protocol.internal.ProtocolConstants;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// A connection that carries frames of the CQL native protocol, version 4.
///
/// One thread may receive while many send.
final class Wire implements Closeable {

  static final int VERSION = 4;

  private static final int HEADER = FrameCodec.V3_ENCODED_HEADER_SIZE;
  private static final int UNSET = -2;
  private static final ByteBufPrimitiveCodec BUFFERS =
      new ByteBufPrimitiveCodec(new UnpooledByteBufAllocator(false)) {
        // The driver's codec would turn an unset value into null, which deletes a cell.
        @Override
        public ByteBuffer readBytes(ByteBuf source) {
          if (source.getInt(source.readerIndex()) != UNSET) {
            return super.readBytes(source);
          }
          source.skipBytes(Integer.BYTES);
          return ProtocolConstants.UNSET_VALUE;
        }
      };

  private final Socket socket;
  private final FrameCodec<ByteBuf> codec;
  private final DataInputStream in;

  private Wire(Socket socket, FrameCodec<ByteBuf> codec) throws IOException {
    socket.setTcpNoDelay(true);
    this.socket = socket;
    this.codec = codec;
    this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  static Wire toClient(Socket accepted) throws IOException {
    return new Wire(accepted, FrameCodec.defaultServer(BUFFERS, Compressor.none()));
  }

  static Wire toNode(InetSocketAddress node) throws IOException {
    return new Wire(
        new Socket(node.getAddress(), node.getPort()),
        FrameCodec.defaultClient(BUFFERS, Compressor.none()));
  }

  Frame receive() throws IOException {
    byte[] header = new byte[HEADER];
    in.readFully(header);
    int body = ByteBuffer.wrap(header).getInt(HEADER - Integer.BYTES);
    byte[] frame = Arrays.copyOf(header, HEADER + body);
    in.readFully(frame, HEADER, body);
    return codec.decode(Unpooled.wrappedBuffer(frame));
  }

  synchronized void send(Frame frame) throws IOException {
    ByteBuf bytes = codec.encode(frame);
    try {
      bytes.readBytes(socket.getOutputStream(), bytes.readableBytes());
    } finally {
      bytes.release();
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
