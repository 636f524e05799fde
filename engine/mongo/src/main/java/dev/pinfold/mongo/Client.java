package dev.pinfold.mongo;

import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.commands.Commands;
import dev.pinfold.mongo.commands.Exchange;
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
import java.net.SocketTimeoutException;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.bson.BSONException;
import org.bson.BsonDocument;
import org.bson.io.BasicOutputBuffer;
import org.jspecify.annotations.Nullable;

/// One client connection, whose messages one thread serves in order.
final class Client {
  private static final System.Logger LOG = System.getLogger(Client.class.getName());

  /// A message up to this size is decoded without a reservation.
  private static final int UNCOUNTED_BYTES_MAX = 1 << 10;

  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(30);

  /// How often a running command checks whether the client has closed the connection.
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(200);

  /// The timeout for transferring a message, and the idle timeout before authentication.
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Socket socket;
  private final Commands commands;
  private final Login login;
  private final Uploads uploads;
  private final Connections connections;

  /// The user for whom this connection is counted.
  private @Nullable String user;

  private long probedNanos;
  private boolean abandoned;
  private boolean refused;
  private volatile boolean isAnonymous = true;
  private volatile boolean isAwaited = true;
  private volatile long sinceNanos = System.nanoTime();

  Client(Socket socket, Commands commands, Login login, Uploads uploads, Connections connections) {
    this.connections = connections;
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
        await(isAnonymous);
      }
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.DEBUG,
          () -> "connection from " + socket.getRemoteSocketAddress() + " closed: " + e);
    } catch (ProblemException e) {
      // The account is looked up before a message is read, so there is no request to respond to.
      LOG.log(System.Logger.Level.WARNING, "closing a MongoDB connection: " + e.getMessage());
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
      commands.countTraffic(length, answer == null ? 0 : answer.getSize());
      if (answer != null) {
        memory.resetTo(answer.getInternalBuffer().length);
        await(true);
        answer.pipe(out);
      }
    }
    if (refused) {
      throw new ProtocolException("the user has too many connections");
    }
  }

  /// Reads and runs a command. Returns the response, or null if the client wants none.
  private @Nullable BasicOutputBuffer receive(
      int length, DataInputStream in, @Nullable Account account, MemoryBudget memory)
      throws IOException {
    Message message;
    Exchange exchange;
    try (Uploads.Upload upload = uploads.new Upload(account, memory)) {
      await(true);
      message = upload.read(length, in, socket);
      if (!message.isKnown()) {
        throw new ProtocolException("unsupported message opcode or flags");
      }
      await(false);
      probedNanos = System.nanoTime();
      // A client that wants no response may close the connection right after sending a write.
      exchange = new Exchange(memory, message.wantsAnswer() ? () -> isAbandoned(in) : () -> false);
      try {
        if (length > UNCOUNTED_BYTES_MAX) {
          reserve(message, exchange);
        }
      } catch (CommandException e) {
        return message.wantsAnswer() ? message.answer(Commands.failure(e), memory) : null;
      }
    }
    BasicOutputBuffer answer = answer(message, exchange);
    return message.wantsAnswer() ? answer : null;
  }

  /// Waits for the memory to decode and run a message.
  private void reserve(Message message, Exchange exchange) {
    long decoded = message.heapBytes();
    new Operation() {
      @Override
      public @Nullable RuntimeException cancellation() {
        return socket.isClosed() || exchange.isAbandoned().getAsBoolean()
            ? Code.CLIENT_DISCONNECT.of("the connection was closed")
            : null;
      }
    }.run(
        () -> {
          exchange
              .memory()
              .await(decoded, decoded * ServerCommands.WRITE_AMPLIFICATION, 0, MEMORY_TIMEOUT);
          return true;
        });
  }

  private BasicOutputBuffer answer(Message message, Exchange exchange) {
    try {
      BsonDocument answer = commands.answer(message.command(), login, exchange);
      countForUser();
      return message.answer(answer, exchange.memory());
    } catch (CommandException | BSONException e) {
      return message.answer(Commands.failure(CommandException.of(e)), exchange.memory());
    }
  }

  /// Counts the connection for its user once it has authenticated. A server without users has only
  /// the total limit.
  private void countForUser() {
    Account account = login.account();
    isAnonymous = account == null;
    if (account != null && !account.name().isEmpty() && !account.client().equals(user)) {
      user = account.client();
      refused = !connections.assign(this, user);
      Code.EXCEEDED_MEMORY_LIMIT.unless(!refused, "this user has too many connections: close some");
    }
  }

  /// Returns whether the client has closed the connection. Only the connection's thread calls this,
  /// while it runs a command.
  private boolean isAbandoned(DataInputStream in) {
    if (!abandoned && System.nanoTime() - probedNanos > PROBE_INTERVAL.toNanos()) {
      probedNanos = System.nanoTime();
      try {
        socket.setSoTimeout(1);
        try {
          // Look past any requests that the client has sent ahead.
          in.mark(Uploads.SMALL_BYTES);
          abandoned = in.readNBytes(Uploads.SMALL_BYTES - 1).length < Uploads.SMALL_BYTES - 1;
        } finally {
          in.reset();
          socket.setSoTimeout(0);
        }
      } catch (SocketTimeoutException _) {
        // The connection is open, and the client is waiting.
      } catch (IOException _) {
        abandoned = true;
      }
    }
    return abandoned;
  }

  boolean isAnonymous() {
    return isAnonymous;
  }

  long idleNanos() {
    return System.nanoTime() - sinceNanos;
  }

  private void await(boolean awaited) {
    sinceNanos = System.nanoTime();
    isAwaited = awaited;
  }

  boolean isOverdue() {
    return isAwaited && idleNanos() > PATIENCE.toNanos();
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
