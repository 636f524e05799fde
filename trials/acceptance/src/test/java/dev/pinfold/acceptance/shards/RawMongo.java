package dev.pinfold.acceptance.shards;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.mongo.MongoServer;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;

/// Sends a command exactly as given, which repeats what a driver has sent to another server.
final class RawMongo {
  private static final int OP_MSG = 2013;

  /// The size of the header, the flags and the kind of the only section.
  private static final int PREFIX_BYTES = 21;

  private RawMongo() {}

  /// Authenticates with a token, sends the command, and returns the response.
  static BsonDocument send(MongoServer server, String token, BsonDocument command)
      throws IOException {
    try (Socket socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      exchange(
          socket,
          BsonDocument.parse("{saslStart: 1, mechanism: 'PLAIN'}")
              .append("payload", new BsonBinary(token.getBytes(UTF_8)))
              .append("$db", new BsonString("$external")));
      return exchange(socket, command);
    }
  }

  private static BsonDocument exchange(Socket socket, BsonDocument command) throws IOException {
    ByteBuffer body = new RawBsonDocument(command, new BsonDocumentCodec()).getByteBuffer().asNIO();
    int size = PREFIX_BYTES + body.remaining();
    ByteBuffer message = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    message.putInt(size).putInt(1).putInt(0).putInt(OP_MSG).putInt(0).put((byte) 0).put(body);
    socket.getOutputStream().write(message.array());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int length = Integer.reverseBytes(in.readInt());
    in.skipNBytes(PREFIX_BYTES - Integer.BYTES);
    return new RawBsonDocument(in.readNBytes(length - PREFIX_BYTES));
  }
}
