package dev.pinfold.mongo;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.RawBsonDocument;

/// One connection without a driver, for requests that a driver would not send.
final class Wire implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 120_000;

  private final Socket socket;
  private final String database;

  Wire(int port, String database) throws IOException {
    this.socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port);
    this.database = database;
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
  }

  /// Authenticates with a token, and returns the error code or 0.
  int login(String token) throws IOException {
    return code(
        Values.document("saslStart", 1, "mechanism", "PLAIN", "payload", token.getBytes(UTF_8)));
  }

  /// Encodes a command as OP_MSG, which has the same form in both directions.
  byte[] encode(BsonDocument command) {
    BsonDocument whole = Values.copy(command);
    whole.putIfAbsent("$db", Values.of(database));
    return new Message(ByteBuffer.allocate(Message.HEADER_BYTES))
        .answer(whole, new MemoryBudget(new MemoryPool(0), ""))
        .toByteArray();
  }

  void send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  BsonDocument receive() throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] rest = new byte[Integer.reverseBytes(in.readInt()) - Integer.BYTES];
    in.readFully(rest);
    int start = Message.HEADER_BYTES + 1;
    return new RawBsonDocument(rest, start, rest.length - start);
  }

  BsonDocument run(BsonDocument command) throws IOException {
    send(encode(command));
    return receive();
  }

  /// Runs a command, and returns its error code or 0.
  int code(BsonDocument command) throws IOException {
    return codeOf(run(command));
  }

  /// Returns the code of a response's error or first write error, or 0.
  static int codeOf(BsonDocument response) {
    BsonDocument error =
        response.containsKey("writeErrors")
            ? response.getArray("writeErrors").get(0).asDocument()
            : response;
    return error.getInt32("code", new BsonInt32(0)).getValue();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
