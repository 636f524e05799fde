package dev.pinfold.cli.server;

import dev.pinfold.agent.Agent;
import dev.pinfold.agent.pool.ZfsDataset;
import dev.pinfold.agent.protocol.HttpCoordinator;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SizeText;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.cli.command.Address;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.HostName;
import dev.pinfold.cli.command.PlaintextOption;
import dev.pinfold.cli.command.TokenFile;
import dev.pinfold.cli.command.Version;
import dev.pinfold.cli.servicejson.AgentSettings;
import dev.pinfold.cli.servicejson.Omission;
import dev.pinfold.content.kubo.ApiSecret;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.model.Tier;
import dev.pinfold.node.LostThreads;
import dev.pinfold.node.config.LogConfig;
import dev.pinfold.node.log.Logs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `pinfold agent`: runs the agent for one IPFS daemon until the process is stopped.
@Command(
    name = "agent",
    description = "Runs next to an IPFS daemon and executes the pins and unpins assigned to it.",
    footer = {
      "",
      "Examples:",
      "  pinfold agent --server https://pins:9096 --join-token-file join.token \\",
      "    --ca authority.pem",
      "  pinfold agent --peer 12D3KooW... --token-file agent.token",
      "  pinfold agent --from ~/.ipfs-cluster",
      "With --from or --peer, the agent replaces an IPFS Cluster peer and takes over the",
      "imported pins allocated to it. Otherwise, it uses the daemon's peer id.",
      "The server, daemon and agent can be restarted in any order without losing work."
    })
public final class AgentCommand implements Callable<Integer> {

  private static final int DAEMON_PORT = 5001;
  private static final int SERVER_PORT = 9096;
  private static final Duration LOOK = Duration.ofSeconds(1);
  private static final Duration CALL = Duration.ofSeconds(30);
  private static final Duration RETRY = Duration.ofSeconds(2);

  /// The grace period for running pins at shutdown. Shorter than the process's shutdown timeout.
  private static final Duration CLOSE = Duration.ofSeconds(7);

  private static final Duration PATIENCE = Duration.ofSeconds(10);

  @Mixin CommonOptions common = new CommonOptions();

  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--server",
      paramLabel = "ADDRESS",
      defaultValue = "${env:PINFOLD_ADMIN:-http://127.0.0.1:9096}",
      description = {
        "The admin API's address; separate several with commas",
        "(default http://127.0.0.1:9096)."
      })
  String server = "http://127.0.0.1:9096";

  @Option(
      names = "--ipfs",
      paramLabel = "ADDRESS",
      defaultValue = "http://127.0.0.1:5001",
      description = {
        "The daemon's RPC API (default http://127.0.0.1:5001),",
        "or its Unix socket, such as /unix/run/ipfs.sock."
      })
  String ipfs = "http://127.0.0.1:5001";

  @Option(
      names = "--ipfs-authorization-file",
      paramLabel = "FILE",
      description = {
        "A file containing an AuthSecret from the daemon's API.Authorizations:",
        "bearer:TOKEN or basic:USER:PASSWORD."
      })
  @Nullable Path ipfsAuthorizationFile;

  @Option(
      names = "--from",
      paramLabel = "DIR",
      description = {
        "Take the id, name, tags, daemon address and pin limits of the IPFS",
        "Cluster peer in this directory. Other options take precedence."
      })
  @Nullable Path from;

  @Option(
      names = "--no-unpin",
      description = "Never unpin from the daemon; report each unpin as failed.")
  boolean noUnpin;

  @Option(
      names = "--peer",
      paramLabel = "ID",
      description = "The peer id (default: the daemon's peer id).")
  @Nullable String peer;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The peer's display name (default: the host name).")
  @Nullable String name;

  @Option(
      names = "--tag",
      paramLabel = "KEY=VALUE",
      description = {
        "An allocation tag. Can be repeated. It needs an operator's token, or a",
        "join token with the same tag. See also \"pinfold peer tag\"."
      })
  Map<String, String> tags = Map.of();

  @Option(
      names = "--tier",
      paramLabel = "TIER",
      description = "The peer's tier: hot, warm or cold. Short for --tag tier=TIER.")
  @Nullable String tier;

  @Option(
      names = "--pins",
      paramLabel = "N",
      defaultValue = "10",
      description = {
        "Concurrent transfers (default 10). Twelve times as many root-block",
        "searches run alongside them. Local content waits for neither."
      })
  int pins;

  @Option(
      names = "--stall",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "Fail a search or transfer after this long without progress (default 120).")
  long stallSeconds;

  @Option(
      names = "--verify",
      paramLabel = "SECONDS",
      defaultValue = "3600",
      description = "Interval between full checks of the daemon's pins (default 3600).")
  long verifySeconds;

  /// The interval of the daemon's health check. The scrub's polls are multiples of it, so tests
  /// shorten it.
  @Option(names = "--probe-millis", hidden = true)
  long probeMillis = AgentOptions.Times.DEFAULT.probe().toMillis();

  @Option(
      names = "--scrub",
      paramLabel = "SECONDS",
      defaultValue = "2592000",
      description =
          "Interval between checks of all pinned blocks, or 0 to check only on request (default 2592000, 30 days).")
  long scrubSeconds;

  @Option(
      names = "--scrub-rate",
      paramLabel = "SIZE",
      defaultValue = "8MiB",
      description = "How much a scrub reads per second (default 8MiB).")
  String scrubRate = "";

  @Option(
      names = "--ipfs-disk",
      paramLabel = "DIR",
      description = {
        "Any directory on the file system that has the daemon's blocks, to",
        "measure its free space and sync it (default: the repository of a",
        "local daemon)."
      })
  @Nullable Path ipfsDisk;

  @Option(
      names = "--dataset",
      paramLabel = "DATASET",
      description = {
        "The ZFS dataset of the daemon's repository. The agent reports the pool's",
        "health and free space, and syncs it before it acknowledges a pin."
      })
  @Nullable String dataset;

  @Option(
      names = "--reserve",
      paramLabel = "PERCENT",
      description = "The share of the daemon's disk space that pins leave free (default 3).")
  int reservePercent = AgentOptions.Disk.DEFAULT.reservePercent();

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      defaultValue = "${env:PINFOLD_TOKEN_FILE}",
      description = "A file containing this peer's token, from \"pinfold token create --peer\".")
  @Nullable Path tokenFile;

  @Option(
      names = "--join-token-file",
      paramLabel = "FILE",
      description = {
        "A file containing a join token, used instead of --token-file. At its",
        "first start, the agent exchanges it for a token of its own peer."
      })
  @Nullable Path joinTokenFile;

  @Option(
      names = "--state-dir",
      paramLabel = "DIR",
      defaultValue = "${env:STATE_DIRECTORY}",
      description = "Where the agent keeps that token (default: next to the join token).")
  @Nullable Path stateDirectory;

  @Option(
      names = "--health-file",
      paramLabel = "FILE",
      defaultValue = "${env:PINFOLD_AGENT_HEALTH_FILE}",
      description = {
        "An empty file that is rewritten every second while the daemon and the",
        "server are reachable, and removed otherwise."
      })
  @Nullable Path healthFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      defaultValue = "${env:PINFOLD_CA}",
      description = "CA certificates to trust, in PEM format (default: the JVM's trust store).")
  @Nullable Path authorities;

  @Option(names = PlaintextOption.NAME, description = PlaintextOption.DESCRIPTION)
  boolean plaintext;

  @Override
  public Integer call() throws InterruptedException {
    if (scrubSeconds < 0 || scrubSeconds > Integer.MAX_VALUE || SizeText.parse(scrubRate) < 1) {
      throw common.usage(
          "--scrub must be 0 or a number of seconds, and --scrub-rate a positive size such as 8MiB");
    }
    if (tier != null) {
      if (Tier.of(tier).isEmpty()) {
        throw common.usage("--tier must be hot, warm or cold");
      }
      if (!tags.getOrDefault(Tier.TAG, tier).equals(tier)) {
        throw common.usage("--tier contradicts --tag tier=...; use only one of them");
      }
      tags = new HashMap<>(tags);
      tags.put(Tier.TAG, tier);
    }
    if (reservePercent < 0 || reservePercent > 50) {
      throw common.usage("--reserve must be a percentage from 0 to 50");
    }
    if (ipfsDisk != null && !Files.isDirectory(ipfsDisk)) {
      throw common.usage("--ipfs-disk is not an accessible directory: " + ipfsDisk);
    }
    checkDataset();
    HealthFile health = healthFile == null ? null : new HealthFile(healthFile);
    ServiceLife life = new ServiceLife();
    life.begin(common.interruption(), PATIENCE);
    // A long-running process should log recoveries as well as outages.
    Logs.apply(LogConfig.DEFAULT);
    if (from != null) {
      takeOver(AgentSettings.read(from, common.environment()));
    }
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
      common.output().note("ignoring the password in --server; use --token-file to authenticate");
    }
    String authorization = secret == null ? null : ApiSecret.header(secret);
    Function<@Nullable String, HttpCoordinator> servers =
        token ->
            new HttpCoordinator(coordinating.stream().map(Address::uri).toList(), token, CALL, tls);
    Enrollment enrollment = enrollment(servers);
    String given = enrollment == null ? TokenFile.read(tokenFile) : null;
    if (enrollment != null || given != null) {
      coordinating.forEach(
          one -> PlaintextOption.check(one.uri(), plaintext, common.environment()));
    }
    try (KuboClient kubo = new KuboClient(daemon.uri(), authorization, timeouts)) {
      // Report readiness before the daemon is up, so that a service manager can start both at once.
      life.ready();
      String id = peer == null ? daemonId(kubo, daemon) : peer;
      if (id == null) {
        return ExitCode.DONE.number();
      }
      String token = enrollment == null ? given : enrollment.token(id);
      if (common.interruption().isRequested()) {
        return ExitCode.DONE.number();
      }
      AgentOptions.Limits limits = AgentOptions.Limits.DEFAULT;
      AgentOptions.Times times = AgentOptions.Times.DEFAULT;
      AgentOptions options =
          new AgentOptions(
              id,
              name == null ? HostName.shortName(id) : name,
              Version.ofThisProgram().agentVersion(),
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
                  Duration.ofMillis(Math.max(1, probeMillis)),
                  Duration.ofSeconds(verifySeconds),
                  CLOSE,
                  times.pauseMin(),
                  times.pauseMax()),
              !noUnpin,
              new AgentOptions.Scrub(Duration.ofSeconds(scrubSeconds), SizeText.parse(scrubRate)),
              new AgentOptions.Disk(ipfsDisk, reservePercent, dataset));
      try (LostThreads threads = LostThreads.watch();
          HttpCoordinator coordinator = servers.apply(token);
          Agent agent =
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
          // An agent without one of its threads would send heartbeats but do no work.
          Problem failure = threads.failure();
          if (failure != null) {
            throw new ProblemException(failure);
          }
          if (health != null) {
            health.update(agent.figures());
          }
        }
      }
    }
    return ExitCode.DONE.number();
  }

  private void checkDataset() {
    if (dataset == null) {
      return;
    }
    if (ipfsDisk != null) {
      throw common.usage("--dataset and --ipfs-disk cannot be combined");
    }
    String problem = new ZfsDataset(dataset, Clock.systemUTC()).misconfiguration();
    if (problem != null) {
      throw common.usage("cannot use --dataset " + dataset + ": " + problem);
    }
  }

  /// Returns null without a join token.
  private @Nullable Enrollment enrollment(Function<@Nullable String, HttpCoordinator> servers) {
    if (joinTokenFile == null) {
      return null;
    }
    if (spec.commandLine().getParseResult().hasMatchedOption("--token-file")) {
      throw common.usage("--token-file and --join-token-file cannot be combined");
    }
    Path directory = stateDirectory == null ? joinTokenFile.resolveSibling("") : stateDirectory;
    return new Enrollment(joinTokenFile, directory.toAbsolutePath(), tags, servers, common);
  }

  /// Applies the settings of an IPFS Cluster peer to the options that were not given.
  private void takeOver(AgentSettings settings) {
    peer = peer == null ? settings.peer() : peer;
    name = name == null ? settings.name() : name;
    ipfs = unlessGiven("--ipfs", settings.ipfs(), ipfs);
    pins = unlessGiven("--pins", settings.pins(), pins);
    stallSeconds = unlessGiven("--stall", settings.stallSeconds(), stallSeconds);
    noUnpin |= settings.unpinDisabled();
    Map<String, String> merged = new HashMap<>(settings.tags());
    merged.putAll(tags);
    tags = merged;
    Omission.report(settings.omissions()).forEach(common.output()::note);
  }

  private <T> T unlessGiven(String option, @Nullable T migrated, T current) {
    boolean given = spec.commandLine().getParseResult().hasMatchedOption(option);
    return given || migrated == null ? current : migrated;
  }

  /// Waits for the daemon and returns its peer id, or null if the process is asked to stop.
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
              .note(
                  "waiting for the IPFS daemon at " + daemon + " to report its peer id: " + reason);
          told = reason;
        }
        if (common.interruption().await(RETRY)) {
          return null;
        }
      }
    }
  }
}
