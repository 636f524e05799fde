package dev.pinfold.mongo;

import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.commands.Commands;
import dev.pinfold.mongo.commands.ServerCommands;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.MemoryBudget;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.bson.BSONException;
import org.bson.io.BasicOutputBuffer;
import org.jspecify.annotations.Nullable;

/// One client connection, whose messages one thread serves in order.
final class Client {
  private static final System.Logger LOG = System.getLogger(Client.class.getName());

  /// Storing a command's documents takes about this multiple of the heap that decoding it does.
  private static final int WRITE_AMPLIFICATION = 3;

  /// The timeout for transferring a message, and the idle timeout before authentication.
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Socket socket;
  private final Commands commands;
  private final Login login;
  private final Uploads uploads;
  private volatile boolean isAwaited = true;
  private volatile long sinceNanos = System.nanoTime();

  Client(Socket socket, Commands commands, Login login, Uploads uploads) {
    this.socket = socket;
    this.commands = commands;
    this.login = login;
    this.uploads = uploads;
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
    Account account = login.account();
    if (length <= Message.HEADER_BYTES + Integer.BYTES
        || length > (account == null ? Uploads.SMALL_BYTES : ServerCommands.MESSAGE_BYTES_MAX)) {
      throw new ProtocolException("invalid message size: " + length + " bytes");
    }
    try (MemoryBudget memory = commands.memoryBudget(account)) {
      BasicOutputBuffer answer = receive(length, in, account, memory);
      if (answer != null) {
        memory.resetTo(answer.getInternalBuffer().length);
        await(true);
        answer.pipe(out);
      }
    }
  }

  /// Reads and runs a command. Returns the response, or null if the client wants none.
  private @Nullable BasicOutputBuffer receive(
      int length, DataInputStream in, @Nullable Account account, MemoryBudget memory)
      throws IOException {
    Message message;
    try (Uploads.Upload upload = uploads.new Upload(account)) {
      await(true);
      message = upload.read(length, in, socket);
      if (!message.isKnown()) {
        throw new ProtocolException("unsupported message opcode or flags");
      }
      await(false);
      try {
        if (length > Uploads.SMALL_BYTES) {
          long decoded = message.heapBytes();
          memory.await(
              decoded,
              decoded * WRITE_AMPLIFICATION,
              () -> Code.HOST_UNREACHABLE.unless(!socket.isClosed(), "the connection was closed"));
        }
      } catch (CommandException e) {
        return message.wantsAnswer() ? message.answer(Commands.failure(e)) : null;
      }
    }
    BasicOutputBuffer answer = answer(message, memory);
    return message.wantsAnswer() ? answer : null;
  }

  private BasicOutputBuffer answer(Message message, MemoryBudget memory) {
    try {
      return message.answer(commands.answer(message.command(), login, memory));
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
