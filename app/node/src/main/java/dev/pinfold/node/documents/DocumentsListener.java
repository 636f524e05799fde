package dev.pinfold.node.documents;

import dev.pinfold.base.Problem;
import dev.pinfold.base.access.TokenLimits;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.documents.Database;
import dev.pinfold.http.auth.Right;
import dev.pinfold.mongo.MongoServer;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.TlsConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Token;
import dev.pinfold.shards.ShardNode;
import java.net.InetAddress;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves a document database and a read-only view of the pins over the MongoDB wire protocol. The
/// admin token is the password of `root`. Other tokens authenticate as PLAIN passwords.
public final class DocumentsListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DocumentsListener.class);

  private final Database database;
  private final MongoServer server;

  /// Starts the listener. Closing it leaves the documents open.
  public DocumentsListener(
      NodeConfig config, DocumentStore documents, PinReader pins, Clock clock) {
    if (documents.node() == null && config.store() == StoreKind.CQL) {
      LOG.warn(
          "documents are stored only in {}; they are not included in the CQL keyspace",
          DocumentStore.localDirectory(config));
    }
    this.database = documents.database();
    this.server =
        MongoServer.start(
            database,
            new MongoServer.Options(
                config.mongodb().listen().bound().socketAddress(),
                tls(config),
                password(config),
                (text, client) -> account(authenticate(pins, text), client),
                Map.of(PinsCollection.NAME, new PinsCollection(pins)),
                clock));
    ShardNode node = documents.node();
    if (node != null) {
      server.setIsolated(node::isIsolated);
    }
  }

  /// A replica may not have received a new token yet, so an unknown one is looked up again.
  private static @Nullable Token authenticate(PinReader pins, String text) {
    Function<Services, @Nullable Token> lookup =
        services -> services.owners().tokens().authenticate(text);
    Token token = pins.read(lookup);
    if (token != null) {
      return token;
    }
    pins.catchUp();
    return pins.read(lookup);
  }

  private static @Nullable SSLContext tls(NodeConfig config) {
    TlsConfig files = config.mongodb().tls();
    return files == null ? null : PemContext.of(files.certificateFile(), files.keyFile(), null);
  }

  private static @Nullable String password(NodeConfig config) {
    return config.admin().token() == null ? null : config.admin().token().text();
  }

  /// Maps a token to an account. Only administrator tokens may access more than the pins.
  static @Nullable Account account(@Nullable Token token, InetAddress client) {
    if (token == null
        || !TokenLimits.of(token.right()).allows(client)
        || !Right.ofToken(TokenLimits.permission(token.right()), token.owner() != null)
            .isGeneral()) {
      return null;
    }
    String name = "token " + token.id();
    return token.owner() == null && "administer".equals(TokenLimits.permission(token.right()))
        ? Account.root(name)
        : new Account(
            name, Map.of(PinsCollection.NAME.database(), Account.Right.READ), token.owner());
  }

  public String uri() {
    return server.uri();
  }

  /// Applies the certificate files and the admin token of a reloaded configuration.
  public void take(NodeConfig changed) {
    Optional.ofNullable(password(changed)).ifPresent(server::setPassword);
    Optional.ofNullable(tls(changed)).ifPresent(server::renew);
  }

  /// Returns why the database cannot write until a restart, or null if it can write.
  public @Nullable String failure() {
    Problem failure = database.failure();
    return failure == null ? null : "restart the server: " + failure.message();
  }

  @Override
  public void close() {
    server.close();
  }
}
