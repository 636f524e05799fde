package dev.pinfold.cli.server;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.node.Server;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold serve`.
@Command(
    name = "serve",
    description = "Runs the server: IPFS Cluster API, Pinning Service API, and Pinfold's own.",
    footer = {
      "",
      "Examples:",
      "  pinfold serve",
      "  pinfold serve --config /etc/pinfold.yaml",
      "  pinfold serve --data ./try --instant-peers 3",
      "It ends with Ctrl-C, when the requests that it works on are answered."
    })
public final class ServeCommand implements Callable<Integer> {

  private static final Duration LOOK = Duration.ofSeconds(1);

  /// A database that fails so soon after another start needs more than that.
  private static final Duration SOON = Duration.ofMinutes(1);

  /// What passes, however often it comes: there is room again, or another number.
  private static final Set<String> PASSING = Set.of("disk_full", "store_writer_lost");

  /// Each API waits for the requests that it works on; then the database is closed.
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

  private final ServiceLife life = new ServiceLife();

  @Option(
      names = "--instant-peers",
      paramLabel = "N",
      defaultValue = "0",
      description = "Run N peers inside that pin at once and hold nothing, to try things.")
  int instantPeers;

  @Override
  public Integer call() throws InterruptedException {
    life.begin(common.interruption(), PATIENCE);
    for (boolean again = false; ; again = true) {
      long start = System.nanoTime();
      Problem failure = serve(common.output());
      if (failure == null) {
        return ExitCode.DONE.number();
      }
      boolean soon = System.nanoTime() - start < SOON.toNanos();
      if (again && soon && !PASSING.contains(failure.code())) {
        throw new ProblemException(failure);
      }
      common.output().note("starting again: " + failure.message());
    }
  }

  /// Runs a server.
  ///
  /// @return why it must be started again; null if somebody wants it to end
  private @Nullable Problem serve(Output output) throws InterruptedException {
    Problem failure = null;
    try (Server server = Server.start(node.read(), instantPeers)) {
      // A terminal that is closed sends that signal, too, and its server is to end then.
      if (!Boolean.getBoolean("pinfold.stderr.terminal")) {
        server.rereadOnHangUp(node::read);
      }
      announce(server, output);
      life.ready();
      while (failure == null && !common.interruption().await(LOOK)) {
        failure = server.failure();
      }
      if (failure == null) {
        output.note("ending: no new connections; requests under way are answered first");
      }
    } catch (ProblemException e) {
      // What has failed cannot be closed in order. The log has it.
      if (failure == null) {
        throw e;
      }
    }
    return failure;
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
      ready.compute("mongodb", (_, _) -> server.documentsUri());
      output.json(ready);
    } else {
      output.line(
          server.member() == null
              ? "Pinfold is ready."
              : "Member "
                  + server.member()
                  + " listens; \"pinfold cluster status\" tells how all are.");
      output.line("  IPFS Cluster API      " + shown(server.clusterUri()));
      output.line("  Pinning Service API   " + shown(server.pinningUri()));
      output.line("  Pinfold's own API     " + shown(server.adminUri()));
      output.line("  Console in a browser  " + shown(server.adminUri()));
      if (proxy != null) {
        output.line("  IPFS proxy            " + proxy);
      }
      if (server.documentsUri() != null) {
        output.line("  MongoDB's drivers     " + server.documentsUri());
      }
    }
    output.flush();
  }
}
