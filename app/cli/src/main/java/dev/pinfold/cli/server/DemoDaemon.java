package dev.pinfold.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Interruption;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One Kubo daemon of the demo. It listens on free loopback ports and contacts no other host.
final class DemoDaemon implements AutoCloseable {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String ANY_PORT = "/ip4/127.0.0.1/tcp/0";
  private static final Pattern READY =
      Pattern.compile(
          "API server listening on /ip4/127.0.0.1/tcp/(\\d+).*Daemon is ready", Pattern.DOTALL);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /// Stops the daemon when its standard input closes, which also happens if the demo is killed.
  private static final String SUPERVISE = "exec 3<&0; (read -r _ <&3; kill $$) & exec \"$@\"";

  private final Path program;
  private final Path repository;
  private final Path log;
  private @Nullable Process process;

  DemoDaemon(Path program, Path repository) {
    this.program = program;
    this.repository = repository.toAbsolutePath();
    this.log = this.repository.resolve("daemon.log");
  }

  String name() {
    return repository.getFileName().toString();
  }

  /// Creates the repository if necessary, and starts the daemon without waiting for it.
  void start() throws IOException, InterruptedException {
    Path file = repository.resolve("config");
    if (Files.notExists(file)) {
      Files.createDirectories(repository);
      run("init", "--empty-repo", "--profile=test");
    }
    // Applied on every start, in case an earlier run was interrupted before this point.
    ObjectNode config = (ObjectNode) JSON.readTree(file.toFile());
    try (InputStream offline = DemoDaemon.class.getResourceAsStream("/demo/offline-kubo.json")) {
      config.setAll((ObjectNode) JSON.readTree(Objects.requireNonNull(offline)));
    }
    config.withObjectProperty("Gateway").put("NoFetch", true).put("NoDNSLink", true);
    config
        .putObject("Addresses")
        .put("API", ANY_PORT)
        .put("Gateway", freeAddress())
        .putArray("Swarm")
        .add(ANY_PORT);
    JSON.writerWithDefaultPrettyPrinter().writeValue(file.toFile(), config);
    ProcessBuilder daemon = command("daemon").redirectOutput(log.toFile());
    daemon.command().addAll(0, List.of("/bin/sh", "-c", SUPERVISE, "sh"));
    process = daemon.start();
  }

  /// The agent reads the gateway's port from the configuration, so it cannot be 0.
  private static String freeAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      return "/ip4/127.0.0.1/tcp/" + socket.getLocalPort();
    }
  }

  /// Waits until the daemon is ready, and returns the URL of its RPC API.
  URI awaitApi(Interruption interruption) throws IOException, InterruptedException {
    while (true) {
      boolean alive = Objects.requireNonNull(process).isAlive();
      String printed = new String(Files.readAllBytes(log), UTF_8);
      Matcher ready = READY.matcher(printed);
      if (ready.find()) {
        return URI.create("http://127.0.0.1:" + ready.group(1));
      }
      interruption.check();
      if (!alive) {
        throw failed("daemon", printed);
      }
      interruption.await(POLL_INTERVAL);
    }
  }

  /// Runs an `ipfs` command on this repository and returns its output.
  String run(String... arguments) throws IOException, InterruptedException {
    Process command = command(arguments).start();
    command.getOutputStream().close();
    String printed = new String(command.getInputStream().readAllBytes(), UTF_8).strip();
    if (command.waitFor() != 0) {
      throw failed(arguments[0], printed);
    }
    return printed;
  }

  private ProcessBuilder command(String... arguments) {
    ProcessBuilder command = new ProcessBuilder(program.toString()).redirectErrorStream(true);
    command.command().addAll(List.of(arguments));
    command.environment().put("IPFS_PATH", repository.toString());
    command.environment().put("IPFS_TELEMETRY", "off");
    return command;
  }

  private ProblemException failed(String command, String printed) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.UNAVAILABLE,
                ErrorCodes.DEMO_DAEMON_FAILED,
                "A Kubo command of the demo failed. Check that no other demo uses this directory,"
                    + " or run \"pinfold demo --simulated\".")
            .with("command", "ipfs " + command)
            .with("repository", repository)
            .with("said", printed.strip().lines().reduce("", (_, last) -> last)));
  }

  @Override
  public void close() throws IOException {
    Process running = process;
    if (running != null) {
      running.getOutputStream().close();
      try {
        if (!running.waitFor(STOP_TIMEOUT)) {
          running.destroyForcibly().waitFor();
        }
      } catch (InterruptedException _) {
        // Its input is closed, so the daemon stops without being waited for.
        Thread.currentThread().interrupt();
      }
    }
  }
}
