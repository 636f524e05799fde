package dev.pinfold.node.documents;

import dev.pinfold.base.Problem;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.documents.Database;
import dev.pinfold.http.auth.Right;
import dev.pinfold.mongo.MongoServer;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.StoreKind;
import dev.pinfold.node.config.TlsConfig;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Token;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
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

  /// @param shards supplies the sharded database; null to use the data directory
  public DocumentsListener(
      NodeConfig config, Services services, @Nullable Supplier<Database> shards) {
    Path directory = config.data().resolve("documents");
    if (shards != null && Database.isIn(directory)) {
      LOG.warn(
          "the documents in {} are not served; run `pinfold cluster load` to load them into"
              + " the shards",
          directory);
    } else if (shards == null && (config.backup() != null || config.store() == StoreKind.CQL)) {
      LOG.warn(
          "documents are stored only in {}; they are not included in the backup or the CQL"
              + " keyspace",
          directory);
    }
    MongoServer.Options options =
        new MongoServer.Options(
            config.mongodb().listen().socketAddress(),
            tls(config),
            password(config),
            text -> account(services.owners().tokens().authenticate(text)),
            Map.of(PinsCollection.NAME, new PinsCollection(services)),
            services.clock());
    this.database = shards == null ? Database.open(directory, config.database()) : shards.get();
    try {
      this.server = MongoServer.start(database, options);
    } catch (RuntimeException e) {
      database.close();
      throw e;
    }
  }

  private static @Nullable SSLContext tls(NodeConfig config) {
    TlsConfig files = config.mongodb().tls();
    return files == null ? null : PemContext.of(files.certificateFile(), files.keyFile(), null);
  }

  private static @Nullable String password(NodeConfig config) {
    return config.admin().token() == null ? null : config.admin().token().text();
  }

  /// Maps a token to an account. Only administrator tokens may access more than the pins.
  static @Nullable Account account(@Nullable Token token) {
    if (token == null || !Right.ofToken(token.right(), token.owner() != null).isGeneral()) {
      return null;
    }
    String name = "token " + token.id();
    return token.owner() == null && "administer".equals(token.right())
        ? Account.root(name)
        : new Account(
            name, Map.of(PinsCollection.NAME.database(), Account.Right.READ), token.owner());
  }

  public String uri() {
    return server.uri();
  }

  /// Applies the certificate and admin token of a reloaded configuration.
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
    database.close();
  }
}
