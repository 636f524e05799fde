package dev.pinfold.cli.server;

import dev.pinfold.agent.protocol.HttpCoordinator;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.Failures;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.cli.command.PrivateFile;
import dev.pinfold.cli.command.TokenFile;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Exchanges a join token for a token of one peer, once, and keeps that token in a file.
///
/// The token is saved as `PEER.pending` before it is sent, and renamed to `PEER.token` when the
/// server has stored it. An agent that stops in between sends the same token again.
///
/// @param directory where the peer's token is kept
/// @param tags the tags that the join token must grant
/// @param servers connects to the server with a token
record Enrollment(
    Path joinTokenFile,
    Path directory,
    Map<String, String> tags,
    Function<@Nullable String, HttpCoordinator> servers,
    CommonOptions common) {
  private static final Duration RETRY = Duration.ofSeconds(2);

  /// The statuses after which the same request may still succeed.
  private static final Set<Object> TRANSIENT = Set.of(408, 429, 500, 502, 503, 504);

  /// Returns the peer's token, or null if the process is asked to stop before it has one.
  ///
  /// @throws ProblemException `enrollment_failed`, or a file error
  @Nullable String token(String peer) throws InterruptedException {
    if (!Peer.isId(peer)) {
      throw common.usage("a peer id must consist of " + Peer.IDS);
    }
    Path file = directory.resolve(peer + ".token");
    if (Files.exists(file)) {
      return TokenFile.read(file);
    }
    Path pending = directory.resolve(peer + ".pending");
    try (HttpCoordinator server = servers.apply(TokenFile.read(joinTokenFile))) {
      String token = pendingToken(pending);
      if (!enroll(server, peer, token)) {
        return null;
      }
      Files.move(pending, file, StandardCopyOption.ATOMIC_MOVE);
      Disk.sync(directory);
      common.output().note("enrolled peer " + peer + "; its token is in " + file);
      return token;
    } catch (IOException e) {
      throw new ProblemException(Failures.file(pending.toString(), e), e);
    }
  }

  private String pendingToken(Path pending) throws IOException {
    // A crash can leave an empty file, whose token was never sent.
    if (!Files.exists(pending) || Files.size(pending) == 0) {
      Files.deleteIfExists(pending);
      try {
        PrivateFile.folder(directory);
        PrivateFile.write(pending, Tokens.newSecret(new SecureRandom()) + "\n");
      } catch (ProblemException e) {
        throw new ProblemException(
            e.problem()
                .with(
                    NextStep.DETAIL,
                    "pass --state-dir with a writable, persistent directory for the agent's token"),
            e);
      }
    }
    Disk.sync(pending);
    Disk.sync(directory);
    return Objects.requireNonNull(TokenFile.read(pending));
  }

  /// Retries while the server is unavailable. Returns false if the process is asked to stop.
  private boolean enroll(HttpCoordinator server, String peer, String token)
      throws InterruptedException {
    String logged = "";
    while (true) {
      try {
        server.enroll(peer, token, tags);
        return true;
      } catch (ProblemException e) {
        Object status = e.problem().details().get("status");
        String reason = DaemonProblem.text(e);
        if (status != null && !TRANSIENT.contains(status)) {
          throw rejected(peer, status, reason, e);
        }
        if (!reason.equals(logged)) {
          common.output().note("waiting for the server to enroll this peer: " + reason);
          logged = reason;
        }
      }
      if (common.interruption().await(RETRY)) {
        return false;
      }
    }
  }

  private static ProblemException rejected(
      String peer, Object status, String reason, ProblemException cause) {
    Problem problem =
        Problem.of(
            Problem.Kind.CONFLICT,
            ErrorCodes.ENROLLMENT_FAILED,
            "cannot enroll peer " + peer + ": " + reason);
    return new ProblemException(
        status.equals(409)
            ? problem
            : problem.with(
                NextStep.DETAIL,
                "check that --server is the admin API of a current server, and that the token is"
                    + " from \"pinfold token create --join\" and has not expired"),
        cause);
  }
}
