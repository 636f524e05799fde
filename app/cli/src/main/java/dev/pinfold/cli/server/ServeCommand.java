package dev.pinfold.cli.server;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Address;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.ServiceFiles;
import dev.pinfold.node.Server;
import dev.pinfold.node.config.NodeConfig;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold serve`.
@Command(
    name = "serve",
    description = "Runs the server with the IPFS Cluster, Pinning Service and admin APIs.",
    footer = {
      "",
      "Examples:",
      "  pinfold serve --ipfs http://127.0.0.1:5001",
      "  pinfold serve --config /etc/pinfold.yaml",
      "  pinfold serve --data ./try --instant-peers 3",
      "With --ipfs, the peer ID is the daemon's ID, and the daemon may start later.",
      "For a daemon that requires a secret, set ipfs.add-authorization-file.",
      "On Ctrl-C, the server finishes the requests in flight and then exits."
    })
public final class ServeCommand implements Callable<Integer> {

  private static final int DAEMON_PORT = 5001;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /// If the store fails again this soon after a restart, restarting does not help.
  private static final Duration RESTART_WINDOW = Duration.ofMinutes(1);

  /// Failures that a restart can always resolve: space is freed, or a new writer ID is leased.
  private static final Set<String> TRANSIENT =
      Set.of(ErrorCodes.DISK_FULL, ErrorCodes.STORE_WRITER_LOST);

  /// Allows each API to finish its requests in flight before the store is closed.
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(45);

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

  private final ServiceLife life = new ServiceLife();

  @Option(
      names = "--instant-peers",
      paramLabel = "N",
      defaultValue = "0",
      description = "Run N simulated peers, which acknowledge pins and store no content.")
  int instantPeers;

  @Option(
      names = "--ipfs",
      paramLabel = "ADDRESS",
      description = {
        "Run an agent for this IPFS daemon, and send uploads to it.",
        "Example: http://127.0.0.1:5001 or /unix/run/ipfs.sock."
      })
  @Nullable String ipfs;

  @Override
  public Integer call() throws InterruptedException {
    life.begin(common.interruption(), SHUTDOWN_TIMEOUT);
    for (boolean again = false; ; again = true) {
      long start = System.nanoTime();
      Problem failure = serve(common.output());
      if (failure == null) {
        return ExitCode.DONE.number();
      }
      boolean soon = System.nanoTime() - start < RESTART_WINDOW.toNanos();
      if (again && soon && !TRANSIENT.contains(failure.code())) {
        throw new ProblemException(failure);
      }
      common.output().note("restarting after a failure: " + failure.message());
    }
  }

  /// Runs the server until it fails or receives a shutdown request.
  ///
  /// @return the failure that requires a restart; null after a shutdown request
  private @Nullable Problem serve(Output output) throws InterruptedException {
    Problem failure = null;
    NodeConfig config = DnsWait.await(this::config, common.interruption());
    if (config == null) {
      return null;
    }
    try (Server server = Server.start(config, instantPeers)) {
      if (ipfs != null) {
        server.startAgent(
            Objects.requireNonNullElse(server.member(), "local"),
            Objects.requireNonNull(config.ipfs().addApi()),
            config.ipfs().authorizationHeader());
      }
      // Closing a terminal also sends SIGHUP, and must stop a server that runs in it.
      if (!Boolean.getBoolean("pinfold.stderr.terminal")) {
        server.rereadOnHangUp(this::config);
      }
      announce(server, output);
      life.ready();
      while (failure == null && !common.interruption().await(POLL_INTERVAL)) {
        failure = server.failure();
      }
      if (failure == null) {
        output.note("shutting down: finishing the requests in flight");
      }
    } catch (ProblemException e) {
      // A failed server may not close cleanly. That error is already in the log.
      if (failure == null) {
        throw e;
      }
    }
    return failure;
  }

  private NodeConfig config() {
    Map<String, String> settings = node.overrides();
    if (ipfs != null) {
      settings.put("ipfs.add-api", ipfs.startsWith("/unix/") ? ipfs : daemonUrl(ipfs));
    }
    NodeConfig config = NodeOptions.read(node.file(), settings);
    config.backupDirectories().forEach(ServiceFiles::in);
    config.contentAndFeedDirectories().forEach(ServiceFiles::in);
    return config;
  }

  private static String daemonUrl(String text) {
    Address address = Address.typed(text, DAEMON_PORT);
    if (address.credentials() != null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_HOST,
              "--ipfs does not accept credentials. Put them into a file as basic:USER:PASSWORD, and"
                  + " set ipfs.add-authorization-file."));
    }
    return address.uri().toString();
  }

  private static String shown(URI api) {
    return api.isOpaque() ? "disabled" : api.toString();
  }

  static void announce(Server server, Output output) {
    URI proxy = server.proxyUri();
    if (output.isJson()) {
      Map<String, Object> ready =
          Json.object(
              "ready",
              true,
              "cluster",
              server.clusterUri(),
              "pinning",
              server.pinningUri(),
              "admin",
              server.adminUri());
      if (proxy != null) {
        ready.put("ipfs_proxy", proxy);
      }
      ready.compute("gateway", (_, _) -> server.gatewayUri());
      ready.compute("mongodb", (_, _) -> server.documentsUri());
      output.json(ready);
    } else {
      output.line(
          server.member() == null
              ? "Pinfold is ready."
              : "Member "
                  + server.member()
                  + " is listening. Run \"pinfold cluster status\" to see all members.");
      output.line("  IPFS Cluster API      " + shown(server.clusterUri()));
      output.line("  Pinning Service API   " + shown(server.pinningUri()));
      output.line("  Admin API             " + shown(server.adminUri()));
      output.line("  Web console           " + shown(server.adminUri()));
      if (server.gatewayUri() != null) {
        output.line("  Gateway               " + server.gatewayUri());
      }
      if (proxy != null) {
        output.line("  IPFS proxy            " + proxy);
      }
      if (server.documentsUri() != null) {
        output.line("  MongoDB protocol      " + server.documentsUri());
      }
    }
    output.flush();
  }
}
