package dev.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.TerminalStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Runs the commands from which `launch.sh` creates an AOT cache. The JVM records one process, so
/// they all run in this one. It writes to the working directory, and uses only loopback ports that
/// it has opened itself.
public final class CacheTraining {

  /// A hash other than SHA-256 needs more classes.
  private static final String CID =
      "bafk2bzacebsn3npegbog3dytzvx6ewliykjkrzuzzrxphe3dmokbou3d4knt2";

  /// Has the fields of both a pin and its status.
  private static final String PIN =
      """
      {"cid":"%s","name":"a","type":"pin","mode":"recursive","replication_factor_min":1,\
      "replication_factor_max":1,"allocations":["p"],"timestamp":"2026-01-31T00:00:00.5Z",\
      "peer_map":{"p":{"status":"pinned","timestamp":"2026-01-31T00:00:00.5Z"}}}
      """
          .formatted(CID);

  private CacheTraining() {}

  /// Trains the cache that the argument names: `server`, `commands`, or `agent` for the commands of
  /// the agent package.
  public static void main(String[] arguments)
      throws IOException, InterruptedException, ExecutionException {
    Pinfold.configurePicocli();
    OutputStream out = TerminalStream.install();
    switch (arguments[0]) {
      case "server" -> {
        Files.writeString(Path.of("pinfold.yaml"), "data: data\n");
        // The second start opens an existing store.
        trainServer(out);
        trainServer(out);
      }
      case "agent" -> {
        System.setProperty(AgentPackage.PROPERTY, "true");
        run("agent --help", out);
      }
      default -> trainCommands(out);
    }
    // System.exit would add the logging framework to the cache.
    Runtime.getRuntime().halt(0);
  }

  private static void trainServer(OutputStream out)
      throws IOException, InterruptedException, ExecutionException {
    try (Interruption stop = new Interruption();
        PipedInputStream announcement = new PipedInputStream()) {
      OutputStream pipe = new PipedOutputStream(announcement);
      FutureTask<Boolean> server =
          new FutureTask<>(
              () -> {
                try (pipe) {
                  run(
                      "serve --json --config pinfold.yaml --instant-peers 1 --cluster-listen 127.0.0.1:0"
                          + " --pinning-listen 127.0.0.1:0 --admin-listen 127.0.0.1:0",
                      pipe,
                      stop);
                  return true;
                }
              });
      Thread.ofPlatform().daemon().start(server);
      try {
        JsonNode apis =
            Objects.requireNonNull(
                Json.read(Json.parser(announcement)), "the server did not start");
        String options =
            " --host " + apis.path("cluster").asText() + " --admin " + apis.path("admin").asText();
        run("wait" + options, out);
        awaitPeer(options);
        runPinCommands(options, out);
      } finally {
        stop.request();
        server.get();
      }
    }
  }

  private static void awaitPeer(String options) throws InterruptedException {
    ByteArrayOutputStream names = new ByteArrayOutputStream();
    for (int attempt = 0; attempt < 600 && names.size() == 0; attempt++) {
      Thread.sleep(100);
      run("peer ls -o name" + options, names);
    }
  }

  /// A real server is not used here, because every command would load all of its classes.
  private static void trainCommands(OutputStream out) throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
      Thread.ofPlatform().daemon().start(() -> respond(listener));
      Files.writeString(
          Path.of("profiles.yaml"),
          "default:\n  host: http://127.0.0.1:" + listener.getLocalPort() + "\n");
      runPinCommands(" --profile default", out);
    }
    // Each cached class is loaded at every start, so this trains only picocli itself.
    run("pin ls --help", out);
  }

  private static void respond(ServerSocket listener) {
    String response = "HTTP/1.1 200 OK\r\nContent-Length: " + PIN.length() + "\r\n\r\n" + PIN;
    while (!listener.isClosed()) {
      try (Socket client = listener.accept()) {
        client.getOutputStream().write(response.getBytes(UTF_8));
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException _) {
        // The training is over, or the command reports the failure.
      }
    }
  }

  private static void runPinCommands(String options, OutputStream out) {
    for (String command :
        List.of("add -r 1 --wait --wait-timeout 60", "ls", "ls --json", "status", "rm")) {
      run("pin " + command + " " + CID + options, out);
    }
  }

  private static void run(String command, OutputStream out) {
    try (Interruption interruption = new Interruption()) {
      run(command, out, interruption);
    }
  }

  private static void run(String command, OutputStream out, Interruption interruption) {
    int code =
        Pinfold.run(
            List.of(command.split(" ")),
            Map.of("PINFOLD_PROFILES", "profiles.yaml"),
            InputStream.nullInputStream(),
            out,
            new PrintWriter(System.err, true, UTF_8),
            interruption);
    if (code != 0) {
      throw new IllegalStateException("pinfold " + command + " exited with " + code);
    }
  }
}
