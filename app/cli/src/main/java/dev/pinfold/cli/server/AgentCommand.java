package dev.pinfold.cli.server;

import dev.pinfold.agent.Agent;
import dev.pinfold.agent.AgentOptions;
import dev.pinfold.agent.ApiSecret;
import dev.pinfold.agent.DaemonProblem;
import dev.pinfold.agent.HttpCoordinator;
import dev.pinfold.agent.KuboClient;
import dev.pinfold.agent.KuboTimeouts;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.cli.command.Address;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.TokenFile;
import dev.pinfold.node.config.LogConfig;
import dev.pinfold.node.log.Logs;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold agent`.
@Command(
    name = "agent",
    description =
        "Runs beside an IPFS daemon: takes work for its peer from the server, and does it.",
    footer = {
      "",
      "Examples:",
      "  pinfold agent --server http://10.0.0.1:9096 --token-file token",
      "  pinfold agent --peer 12D3KooW... --tag region=eu",
      "With --peer it takes the place of the IPFS Cluster peer of that id: pins that were imported",
      "with it among their allocations become its own. Without it, the peer is the daemon's own id.",
      "Server, daemon and agent may be restarted in any order; nothing is lost."
    })
public final class AgentCommand implements Callable<Integer> {

  private static final int DAEMON_PORT = 5001;
  private static final int SERVER_PORT = 9096;
  private static final Duration LOOK = Duration.ofHours(1);
  private static final Duration CALL = Duration.ofSeconds(30);
  private static final Duration RETRY = Duration.ofSeconds(2);

  /// For pins that run when it ends. Less than the process has to end.
  private static final Duration CLOSE = Duration.ofSeconds(7);

  private static final Duration PATIENCE = Duration.ofSeconds(10);

  @Mixin CommonOptions common = new CommonOptions();

  @Option(
      names = "--server",
      paramLabel = "ADDRESS",
      defaultValue = "${env:PINFOLD_ADMIN:-http://127.0.0.1:9096}",
      description = "Pinfold's own API, or several with commas (default http://127.0.0.1:9096).")
  String server = "http://127.0.0.1:9096";

  @Option(
      names = "--ipfs",
      paramLabel = "ADDRESS",
      defaultValue = "http://127.0.0.1:5001",
      description = {
        "The daemon's RPC API (default http://127.0.0.1:5001),",
        "or its Unix socket, as /unix/run/ipfs.sock."
      })
  String ipfs = "http://127.0.0.1:5001";

  @Option(
      names = "--ipfs-authorization-file",
      paramLabel = "FILE",
      description = {
        "A file with an AuthSecret of the daemon's API.Authorizations:",
        "bearer:TOKEN or basic:USER:PASSWORD."
      })
  @Nullable Path ipfsAuthorizationFile;

  @Option(names = "--peer", paramLabel = "ID", description = "The peer (default: the daemon's id).")
  @Nullable String peer;

  @Option(names = "--name", paramLabel = "NAME", description = "Its name for people.")
  @Nullable String name;

  @Option(
      names = "--tag",
      paramLabel = "KEY=VALUE",
      description = "A tag for allocation; may be given several times.")
  Map<String, String> tags = Map.of();

  @Option(
      names = "--pins",
      paramLabel = "N",
      defaultValue = "10",
      description = "How many pins run at once (default 10).")
  int pins;

  @Option(
      names = "--stall",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "Give a pin up that makes no progress for so long (default 120).")
  long stallSeconds;

  @Option(
      names = "--verify",
      paramLabel = "SECONDS",
      defaultValue = "3600",
      description = "How often to compare with what the daemon holds (default 3600).")
  long verifySeconds;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      defaultValue = "${env:PINFOLD_TOKEN_FILE}",
      description = "A file with a token for Pinfold's own API, with the right to pin.")
  @Nullable Path tokenFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      defaultValue = "${env:PINFOLD_CA}",
      description = "The certificates of authorities to trust, as PEM (default: Java's).")
  @Nullable Path authorities;

  @Override
  public Integer call() throws InterruptedException {
    ServiceLife life = new ServiceLife();
    life.begin(common.interruption(), PATIENCE);
    // It runs for months: that a daemon or the server is back is news as well as that it went.
    Logs.apply(LogConfig.DEFAULT);
    KuboTimeouts timeouts = KuboTimeouts.DEFAULT.withPinStall(Duration.ofSeconds(stallSeconds));
    Address daemon =
        ipfs.startsWith("/unix/") ? Address.of(ipfs) : Address.typed(ipfs, DAEMON_PORT);
    List<Address> coordinating =
        Stream.of(server.split(",", -1))
            .map(one -> Address.typed(one.strip(), SERVER_PORT))
            .toList();
    SSLContext tls = authorities == null ? null : PemContext.of(null, null, authorities);
    String secret = TokenFile.line(ipfsAuthorizationFile);
    if (secret == null && daemon.credentials() != null) {
      secret = "basic:" + daemon.credentials();
    }
    if (coordinating.stream().anyMatch(one -> one.credentials() != null)) {
      common.output().note("the server takes no passwords as in --server: name --token-file");
    }
    String authorization = secret == null ? null : ApiSecret.header(secret);
    try (KuboClient kubo = new KuboClient(daemon.uri(), authorization, timeouts);
        HttpCoordinator coordinator =
            new HttpCoordinator(
                coordinating.stream().map(Address::uri).toList(),
                TokenFile.read(tokenFile),
                CALL,
                tls)) {
      // Also while the daemon is not: who starts both at once must not wait for either.
      life.ready();
      String id = peer == null ? daemonId(kubo, daemon) : peer;
      if (id == null) {
        return ExitCode.DONE.number();
      }
      AgentOptions.Limits limits = AgentOptions.Limits.DEFAULT;
      AgentOptions.Times times = AgentOptions.Times.DEFAULT;
      AgentOptions options =
          new AgentOptions(
              id,
              name == null ? id : name,
              "pinfold",
              tags,
              new AgentOptions.Limits(
                  pins,
                  limits.unpins(),
                  Math.max(limits.queuedItems(), 4 * pins),
                  limits.acknowledgements(),
                  limits.batch(),
                  limits.page(),
                  limits.comparedPins(),
                  limits.origins()),
              new AgentOptions.Times(
                  times.workWait(),
                  times.gather(),
                  times.repeat(),
                  times.probe(),
                  Duration.ofSeconds(verifySeconds),
                  CLOSE,
                  times.pauseMin(),
                  times.pauseMax()));
      try (Agent agent =
          new Agent(options, kubo, coordinator, Clock.systemUTC(), new SecureRandom())) {
        agent.start();
        common
            .output()
            .note(
                "agent of peer "
                    + id
                    + ": daemon "
                    + daemon
                    + ", server "
                    + coordinating.stream()
                        .map(Address::toString)
                        .collect(Collectors.joining(",")));
        while (!common.interruption().await(LOOK)) {
          // Until somebody wants it to end.
        }
      }
    }
    return ExitCode.DONE.number();
  }

  /// Waits for the daemon; null if somebody wants the agent to end.
  private @Nullable String daemonId(KuboClient kubo, Address daemon) throws InterruptedException {
    String told = "";
    while (true) {
      try {
        return kubo.id().peerId();
      } catch (ProblemException e) {
        String reason = DaemonProblem.text(e);
        if (!reason.equals(told)) {
          common
              .output()
              .note("waiting for the IPFS daemon at " + daemon + " (or name --peer): " + reason);
          told = reason;
        }
        if (common.interruption().await(RETRY)) {
          return null;
        }
      }
    }
  }
}
