package dev.pinfold.cli.db;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.TokenFile;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.MongoServer;
import dev.pinfold.node.config.value.ListenAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold db serve`.
@Command(
    name = "serve",
    description = "Serves the database over the MongoDB wire protocol.",
    footer = {
      "",
      "Examples:",
      "  pinfold db serve",
      "  mongosh mongodb://127.0.0.1:27017",
      "Listening on a non-loopback address requires a certificate and a password."
    })
final class ServeDocumentsCommand extends DatabaseAction {
  private static final Duration LOOK = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "The listen address (default: 127.0.0.1:27017).")
  String listen = "127.0.0.1:27017";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "A file that contains the password of the user root.")
  @Nullable Path passwordFile;

  @Option(
      names = "--certificate-file",
      paramLabel = "FILE",
      description = "The TLS certificate, in PEM format.")
  @Nullable Path certificateFile;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "The TLS private key, in PEM format.")
  @Nullable Path keyFile;

  @Override
  boolean creates() {
    return true;
  }

  private MongoServer.Options options() {
    ListenAddress address = ListenAddress.parse(listen);
    if (address == null) {
      throw common.usage("--listen must be HOST:PORT");
    }
    if ((certificateFile == null) != (keyFile == null)) {
      throw common.usage("--certificate-file and --key-file must be used together");
    }
    if (passwordFile != null && passwordFile.toString().isEmpty()) {
      throw common.usage("--password-file must not be empty");
    }
    return MongoServer.Options.at(address.socketAddress())
        .secured(
            keyFile == null ? null : PemContext.of(certificateFile, keyFile, null),
            TokenFile.line(passwordFile));
  }

  @Override
  ExitCode run(Database database) {
    common.interruption().watch(PATIENCE);
    try (MongoServer server = MongoServer.start(database, options())) {
      output()
          .thing(
              Json.object("ready", true, "mongodb", server.uri()),
              server.uri(),
              "Serving " + directory() + " at " + server.uri());
      output().flush();
      while (!common.interruption().await(LOOK)) {
        Problem failure = database.failure();
        if (failure != null) {
          throw new ProblemException(failure);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.DONE;
  }
}
