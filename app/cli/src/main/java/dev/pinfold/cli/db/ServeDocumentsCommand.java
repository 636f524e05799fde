package dev.pinfold.cli.db;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.TokenFile;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.MongoServer;
import dev.pinfold.node.config.ListenAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold db serve`.
@Command(
    name = "serve",
    description = "Lets MongoDB's drivers and mongosh use the database.",
    footer = {
      "",
      "Examples:",
      "  pinfold db serve",
      "  mongosh mongodb://127.0.0.1:27017",
      "Beyond this machine it listens only with a certificate and a password."
    })
final class ServeDocumentsCommand extends DatabaseAction {
  private static final Duration LOOK = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "Where (default 127.0.0.1:27017).")
  String listen = "127.0.0.1:27017";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "Has the password of the user root.")
  @Nullable Path passwordFile;

  @Option(names = "--certificate-file", paramLabel = "FILE", description = "For TLS, as PEM.")
  @Nullable Path certificateFile;

  @Option(names = "--key-file", paramLabel = "FILE", description = "Its key, as PEM.")
  @Nullable Path keyFile;

  @Override
  boolean creates() {
    return true;
  }

  private MongoServer.Options options() {
    ListenAddress address = ListenAddress.parse(listen);
    if (address == null) {
      throw common.usage("--listen takes HOST:PORT");
    }
    if ((certificateFile == null) != (keyFile == null)) {
      throw common.usage("--certificate-file and --key-file go together");
    }
    if (passwordFile != null && passwordFile.toString().isEmpty()) {
      throw common.usage("--password-file names no file");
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
              "The documents of " + directory() + " are at " + server.uri());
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
