package dev.pinfold.mongo;

import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.commands.Commands;
import dev.pinfold.mongo.commands.ServerCommands;
import dev.pinfold.mongo.values.CommandException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLContext;
import org.bson.BSONException;
import org.bson.io.BasicOutputBuffer;
import org.jspecify.annotations.Nullable;

/// One client connection, whose messages one thread serves in order.
final class Client {
  private static final System.Logger LOG = System.getLogger(Client.class.getName());

  /// The largest message that a client may send before authenticating, and without reserving
  /// memory.
  private static final int SMALL_BYTES = 16 << 10;

  /// The timeout for transferring a message, and the idle timeout before authentication.
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Socket socket;
  private final Commands commands;
  private final Login login;
  private final Semaphore memory;
  private volatile boolean isAwaited = true;
  private volatile long sinceNanos = System.nanoTime();

  /// @param memory limits the total bytes of large messages in flight
  Client(Socket socket, Commands commands, Login login, Semaphore memory) {
    this.socket = socket;
    this.commands = commands;
    this.login = login;
    this.memory = memory;
  }

  /// Serves until either side closes the connection.
  void serve(@Nullable SSLContext tls) {
    try (socket;
        Socket line =
            tls == null ? socket : tls.getSocketFactory().createSocket(socket, null, true)) {
      socket.setTcpNoDelay(true);
      socket.setKeepAlive(true);
      DataInputStream in = new DataInputStream(new BufferedInputStream(line.getInputStream()));
      while (true) {
        exchange(Integer.reverseBytes(in.readInt()), in, line.getOutputStream());
        await(login.account() == null);
      }
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.DEBUG,
          () -> "connection from " + socket.getRemoteSocketAddress() + " closed: " + e);
    } catch (RuntimeException | StackOverflowError e) {
      LOG.log(System.Logger.Level.ERROR, "internal error on a MongoDB connection", e);
    }
  }

  private void exchange(int length, DataInputStream in, OutputStream out) throws IOException {
    int large = length > SMALL_BYTES ? length : 0;
    if (length <= Message.HEADER_BYTES + Integer.BYTES
        || length > ServerCommands.MESSAGE_BYTES_MAX
        || (large > 0 && login.account() == null)) {
      throw new ProtocolException("invalid message size: " + length + " bytes");
    }
    await(false);
    if (large > 0) {
      memory.acquireUninterruptibly(large);
    }
    try {
      await(true);
      ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN).putInt(length);
      in.readFully(bytes.array(), Integer.BYTES, bytes.remaining());
      Message message = new Message(bytes);
      if (!message.isKnown()) {
        throw new ProtocolException("unsupported message opcode or flags");
      }
      await(false);
      BasicOutputBuffer answer = answer(message);
      if (message.wantsAnswer()) {
        await(true);
        answer.pipe(out);
      }
    } finally {
      memory.release(large);
    }
  }

  private BasicOutputBuffer answer(Message message) {
    try {
      return message.answer(commands.answer(message.command(), login));
    } catch (CommandException | BSONException e) {
      return message.answer(Commands.failure(CommandException.of(e)));
    }
  }

  private void await(boolean awaited) {
    sinceNanos = System.nanoTime();
    isAwaited = awaited;
  }

  boolean isOverdue() {
    return isAwaited && System.nanoTime() - sinceNanos > PATIENCE.toNanos();
  }

  /// Closes the connection. Any thread may call this.
  void cut() {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot close a MongoDB connection: " + e);
    }
  }
}
