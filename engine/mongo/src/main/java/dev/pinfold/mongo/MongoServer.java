package dev.pinfold.mongo;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.access.Users;
import dev.pinfold.mongo.commands.Commands;
import dev.pinfold.mongo.commands.VirtualCollection;
import dev.pinfold.mongo.store.Namespace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A server for the MongoDB wire protocol.
///
/// ```java
/// try (Database database = Database.open(directory);
///     MongoServer server = MongoServer.start(database, MongoServer.Options.at(address))) { … }
/// ```
///
/// Safe for use by many threads.
public final class MongoServer implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(MongoServer.class.getName());
  private static final Duration ACCEPT_BACKOFF = Duration.ofMillis(10);
  private static final Duration SWEEP = Duration.ofSeconds(1);
  private static final Duration MAINTENANCE = Duration.ofSeconds(10);

  /// The configuration of a server.
  ///
  /// @param tls the TLS context, or null to listen without TLS
  /// @param password the password of the user `root`, or null for no such user
  /// @param tokens returns the account for an API token and the address of its client, or null
  /// @param foreign additional collections that are not stored in the database; their databases are
  ///     read-only
  public record Options(
      InetSocketAddress address,
      @Nullable SSLContext tls,
      @Nullable String password,
      BiFunction<String, InetAddress, @Nullable Account> tokens,
      Map<Namespace, VirtualCollection> foreign,
      Clock clock) {
    public static Options at(InetSocketAddress address) {
      return new Options(address, null, null, (_, _) -> null, Map.of(), Clock.systemUTC());
    }

    public Options secured(@Nullable SSLContext shown, @Nullable String ofRoot) {
      return new Options(address, shown, ofRoot, tokens, foreign, clock);
    }

    @Override
    public String toString() {
      return address.toString();
    }
  }

  private final Options options;
  private final Users users;
  private final Commands commands;
  private final ServerSocket listener;
  private final Connections clients = new Connections();
  private final Uploads uploads = new Uploads();
  private final PeriodicTask acceptor =
      new PeriodicTask("mongodb-accept", this::accept, ACCEPT_BACKOFF);
  private final PeriodicTask sweeper = new PeriodicTask("mongodb-expiry", this::sweep, SWEEP);
  private final PeriodicTask maintainer =
      new PeriodicTask("mongodb-shards", this::maintain, MAINTENANCE);
  private volatile @Nullable SSLContext tls;

  private MongoServer(Database database, Options options) throws IOException {
    this.options = options;
    this.tls = options.tls();
    this.users = new Users(database, options.password());
    InetAddress host =
        options.address().isUnresolved()
            ? InetAddress.getByName(options.address().getHostString())
            : options.address().getAddress();
    if (!host.isLoopbackAddress() && (users.isOpen() || tls == null)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.OPEN_LISTENER,
                  "a MongoDB listener on a non-loopback address requires a TLS certificate and a password")
              .with("address", host.getHostAddress()));
    }
    if (!database.isSharded()) {
      database.upgradeFormat();
    }
    database.repairAfterRollback(() -> {});
    this.commands =
        new Commands(database, users, options.foreign(), clients::size, options.clock());
    this.listener =
        new ServerSocket(options.address().getPort(), Connections.CONNECTIONS_MAX, host);
  }

  /// Starts a server. Close it before closing the database.
  ///
  /// @throws ProblemException `open_listener`, `cannot_listen`
  public static MongoServer start(Database database, Options options) {
    try {
      MongoServer server = new MongoServer(database, options);
      server.acceptor.start();
      server.sweeper.startAfter(SWEEP);
      if (database.isSharded()) {
        server.maintainer.start();
      }
      return server;
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.CANNOT_LISTEN,
              "cannot listen on "
                  + options.address().getHostString()
                  + ":"
                  + options.address().getPort()
                  + ": "
                  + e.getMessage()),
          e);
    }
  }

  public InetSocketAddress address() {
    return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
  }

  /// Returns the connection string for drivers.
  public String uri() {
    String host = options.address().getHostString();
    return "mongodb://"
        + (host.contains(":") ? "[" + host + "]" : host)
        + ":"
        + listener.getLocalPort()
        + (tls == null ? "" : "/?tls=true");
  }

  /// Replaces the TLS context for new connections.
  public void renew(SSLContext renewed) {
    tls = renewed;
  }

  /// Sets the password of `root`. Connections that used another password lose their authentication.
  public void setPassword(String password) {
    users.setRoot(password);
  }

  /// Makes `hello` fail while a node is cut off from its cluster, so that drivers use other nodes.
  public void setIsolated(BooleanSupplier isolated) {
    commands.setIsolated(isolated);
  }

  private Duration sweep() {
    clients.all().keySet().stream().filter(Client::isOverdue).forEach(Client::cut);
    commands.sweep();
    return SWEEP;
  }

  private Duration maintain() {
    Duration pause = MAINTENANCE;
    for (Runnable task : commands.shardMaintenance()) {
      try {
        task.run();
      } catch (ProblemException e) {
        // The cluster's own alerts report unavailable shards and unfinished restores.
        if (e.problem().kind() != Problem.Kind.UNAVAILABLE) {
          throw e;
        }
        LOG.log(System.Logger.Level.DEBUG, () -> "shard maintenance will be retried: " + e);
        pause = SWEEP;
      }
    }
    return pause;
  }

  private Duration accept() throws IOException {
    Socket socket = listener.accept();
    InetAddress source = socket.getInetAddress();
    Login login = new Login(users, token -> options.tokens().apply(token, source));
    Client client = new Client(socket, commands, login, uploads, clients);
    // Use a platform thread: the engine's native calls would pin a virtual thread's carrier.
    Thread thread =
        Thread.ofPlatform()
            .name("mongodb-client")
            .daemon()
            .unstarted(
                () -> {
                  try {
                    client.serve(tls);
                  } finally {
                    clients.remove(client);
                  }
                });
    try {
      if (!clients.add(client, thread)) {
        throw new IOException(
            "the limit of " + Connections.CONNECTIONS_MAX + " connections is reached");
      }
      thread.start();
    } finally {
      if (thread.getState() == Thread.State.NEW) {
        client.cut();
        clients.remove(client);
      }
    }
    return Duration.ZERO;
  }

  /// Closes all connections, aborts open transactions, and waits for commands in flight.
  @Override
  public void close() {
    acceptor.stop();
    sweeper.stop();
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    maintainer.close();
    acceptor.join();
    sweeper.join();
    Map<Client, Thread> open = clients.all();
    open.keySet().forEach(Client::cut);
    commands.cancel();
    open.values().forEach(Threads::join);
    commands.close();
  }
}
