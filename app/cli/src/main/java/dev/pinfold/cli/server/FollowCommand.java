package dev.pinfold.cli.server;

import dev.pinfold.agent.follow.Mirror;
import dev.pinfold.agent.follow.RemotePinset;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SizeText;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.cli.command.Address;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.TokenFile;
import dev.pinfold.content.kubo.ApiSecret;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `pinfold follow`.
@Command(
    name = "follow",
    description = {
      "Mirrors a published pinset on your IPFS daemon.",
      "Needs no credentials, and never removes pins that you made yourself."
    },
    footer = {
      "",
      "Examples:",
      "  pinfold follow https://pins.example.org:9097/pinsets/archive",
      "  pinfold follow URL --tag maps --max-size 500GB",
      "  pinfold follow URL --leave"
    })
public final class FollowCommand implements Callable<Integer> {
  private static final int DAEMON_PORT = 5001;
  private static final int PINS_MAX = 1_000;
  private static final Duration FOREVER = Duration.ofDays(36_500);
  private static final Duration RETRY = Duration.ofSeconds(30);

  @Mixin CommonOptions common = new CommonOptions();

  @Parameters(paramLabel = "URL", description = "The address of the published pinset.")
  String url = "";

  @Option(
      names = "--tag",
      paramLabel = "TAG",
      description = "Mirror only the pins with this tag. Repeat it to select more pins.")
  List<String> tags = List.of();

  @Option(
      names = "--max-size",
      paramLabel = "SIZE",
      description = "The most content to pin, such as 500GB or 2TiB (default: no limit).")
  @Nullable String maxSize;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "Interval between checks for changes (default 60).")
  int intervalSeconds;

  @Option(names = "--once", description = "Synchronize once; exit with 1 if a pin failed.")
  boolean once;

  @Option(
      names = "--leave",
      description = "Remove all pins that following this URL made, and exit.")
  boolean leave;

  @Option(
      names = "--pins",
      paramLabel = "N",
      defaultValue = "10",
      description = "Concurrent transfers (default 10).")
  int pins;

  @Option(
      names = "--stall",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "Fail a transfer after this long without progress (default 120).")
  int stallSeconds;

  @Option(
      names = "--ipfs",
      paramLabel = "ADDRESS",
      defaultValue = "http://127.0.0.1:5001",
      description = "The daemon's RPC API (default http://127.0.0.1:5001), or its Unix socket.")
  String ipfs = "";

  @Option(
      names = "--ipfs-authorization-file",
      paramLabel = "FILE",
      description = "A file containing an AuthSecret from the daemon's API.Authorizations.")
  @Nullable Path ipfsAuthorizationFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description = "CA certificates to trust, in PEM format (default: the JVM's trust store).")
  @Nullable Path authorities;

  @Override
  public Integer call() {
    long bytesMax = maxSize == null ? Long.MAX_VALUE : SizeText.parse(maxSize);
    if (bytesMax < 0) {
      throw common.usage("--max-size must be a whole number with a unit, such as 500GB or 2TiB");
    }
    if (intervalSeconds < 1 || stallSeconds < 1 || pins < 1 || pins > PINS_MAX) {
      throw common.usage(
          "--interval and --stall must be at least 1, and --pins between 1 and 1000");
    }
    if (!url.matches("https?://[^/?#@]+/[^?#]*[^/?#]/*")) {
      throw common.usage("the URL must look like https://pins.example.org:9097/pinsets/NAME");
    }
    URI published = Address.of(url.replaceFirst("/+$", "")).uri();
    SSLContext tls = authorities == null ? null : PemContext.of(null, null, authorities);
    Address daemon =
        ipfs.startsWith("/unix/") ? Address.of(ipfs) : Address.typed(ipfs, DAEMON_PORT);
    String secret = TokenFile.line(ipfsAuthorizationFile);
    if (secret == null && daemon.credentials() != null) {
      secret = "basic:" + daemon.credentials();
    }
    KuboTimeouts timeouts = KuboTimeouts.DEFAULT.withPinStall(Duration.ofSeconds(stallSeconds));
    try (RemotePinset pinset = new RemotePinset(published, Set.copyOf(tags), tls);
        KuboClient kubo =
            new KuboClient(
                daemon.uri(), secret == null ? null : ApiSecret.header(secret), timeouts)) {
      Mirror mirror = new Mirror(pinset, kubo, bytesMax, pins, new SplittableRandom());
      if (!once && !leave) {
        return follow(mirror);
      }
      Mirror.Round round = leave ? mirror.leave() : mirror.sync(FOREVER);
      print(round);
      return (round.failed() > 0 ? ExitCode.NOT_FOUND : ExitCode.DONE).number();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return ExitCode.INTERRUPTED.number();
    }
  }

  /// Runs until the process ends. The daemon holds all state, so it can be killed at any time.
  private int follow(Mirror mirror) throws InterruptedException {
    Duration interval = Duration.ofSeconds(intervalSeconds);
    boolean reported = false;
    String lastError = "";
    Duration pause;
    do {
      try {
        Mirror.Round round = mirror.sync(interval);
        if (!reported || round.pinned() + round.unpinned() + round.failed() > 0) {
          print(round);
        }
        reported = true;
        lastError = "";
        pause = round.pending() > 0 ? Duration.ZERO : interval;
      } catch (ProblemException e) {
        if (e.problem().kind() == Problem.Kind.LIMIT) {
          throw e;
        }
        String error = DaemonProblem.text(e);
        if (!error.equals(lastError)) {
          common.output().note(error + "; keeping the current pins and retrying");
        }
        reported = false;
        lastError = error;
        pause = interval.compareTo(RETRY) < 0 ? interval : RETRY;
      }
    } while (!common.interruption().await(pause));
    return ExitCode.DONE.number();
  }

  private void print(Mirror.Round round) {
    Output output = common.output();
    if (output.isJson()) {
      output.json(
          Json.object(
              "selected", round.selected(),
              "held", round.held(),
              "held_bytes", round.heldBytes(),
              "pinned", round.pinned(),
              "unpinned", round.unpinned(),
              "failed", round.failed()));
    } else {
      output.line(
          "mirroring %d of %d pins (%s); pinned %d, unpinned %d, failed %d"
              .formatted(
                  round.held(),
                  round.selected(),
                  dev.pinfold.cli.command.SizeText.of(round.heldBytes()),
                  round.pinned(),
                  round.unpinned(),
                  round.failed()));
    }
    output.flush();
    if (round.failure() != null) {
      output.note("cannot pin " + round.failure());
    }
  }
}
