package dev.pinfold.cli.server;

import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.node.Server;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold demo`.
@Command(
    name = "demo",
    description = "Runs a server with three local IPFS daemons, and replicates a few files.",
    footer = {
      "",
      "Examples:",
      "  pinfold demo",
      "  pinfold demo --simulated",
      "The daemons listen on 127.0.0.1 only and contact no other host. The demo uses",
      "ipfs from the PATH, or installs Kubo with micromamba unless PINFOLD_INSTALL=no.",
      "Without Kubo it simulates the peers. Its data is in ./pinfold-demo by default."
    })
public final class DemoCommand implements Callable<Integer> {

  static final int PEERS = 3;

  private static final String OWNER = "demo";

  /// The folder in the data directory that holds the daemons' repositories.
  private static final String KUBO = "kubo";

  private static final Duration WAIT = Duration.ofHours(1);
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(45);

  @Mixin CommonOptions common = new CommonOptions();
  @Mixin NodeOptions node = new NodeOptions();

  @Option(
      names = "--simulated",
      description = "Use simulated peers, which store no content, and load 1,103 sample pins.")
  boolean simulated;

  @Option(
      names = "--exit",
      description = "Exit once everything is pinned, instead of waiting for Ctrl-C.")
  boolean exit;

  @Override
  public Integer call() throws IOException, InterruptedException {
    new ServiceLife().begin(common.interruption(), SHUTDOWN_TIMEOUT);
    Output output = common.output();
    Path data = Objects.requireNonNullElse(node.data, Path.of("pinfold-demo"));
    node.data = data;
    // Report mistakes in the configuration before anything is installed or started.
    node.read();
    // Real and simulated peers must never share a store: each would be allocated the other's pins.
    boolean real = Files.isDirectory(data.resolve(KUBO));
    Path program = null;
    if (!simulated && !real && hasEntries(data)) {
      output.note(data + " holds earlier data; choose a new --data directory for real daemons");
    } else if (!simulated) {
      program = KuboProgram.findOrInstall(output);
    }
    if (program != null) {
      runKubo(program, data, output);
    } else {
      if (!simulated) {
        output.note("using simulated peers, which store no content");
      }
      node.data = real ? data.resolve("simulated") : data;
      runSimulated(output);
    }
    return ExitCode.DONE.number();
  }

  private static boolean hasEntries(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.findAny().isPresent();
    }
  }

  private void runKubo(Path program, Path data, Output output)
      throws IOException, InterruptedException {
    output.note("starting three Kubo daemons");
    try (KuboDemo demo = new KuboDemo(program, data.resolve(KUBO), common.interruption())) {
      Map<String, String> settings = node.overrides();
      settings.putIfAbsent("ipfs.add-api", demo.startDaemons().toString());
      if (!node.read().gateway().endpoint().enabled() && !settings.containsKey("gateway.listen")) {
        // The console needs the gateway's address before the server starts.
        settings.put("gateway.listen", freeAddress());
      }
      NodeConfig config = NodeConfig.read(node.file(), settings);
      Endpoint endpoint = config.gateway().endpoint();
      if (config.ipfs().gatewayUrl() == null
          && endpoint.enabled()
          && endpoint.listen().port() != 0) {
        settings.put("ipfs.gateway-url", endpoint.localUrl());
      }
      try (Server server = Server.start(NodeConfig.read(node.file(), settings), 0)) {
        int pins = demo.replicate(server, server.owners().ensure(OWNER));
        URI gateway = server.gatewayUri();
        URI site = gateway == null ? null : demo.awaitSite(server, gateway);
        serve(server, pins, demo.apis(), site, token -> demo.describe(server, token, output));
      }
    }
  }

  private static String freeAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }

  private void runSimulated(Output output) throws IOException, InterruptedException {
    SamplePins sample = new SamplePins();
    try (Server server = Server.start(node.read(), PEERS)) {
      long pins = sample.load(server, server.owners().ensure(OWNER), output, common.interruption());
      serve(server, pins, List.of(), null, token -> sample.describe(server, token, pins, output));
    }
  }

  /// Prints the result and waits for Ctrl-C.
  ///
  /// @param site the link to the example site; null without a gateway
  /// @param describe prints the text output, given the owner's token
  private void serve(
      Server server, long pins, List<URI> daemons, @Nullable URI site, Consumer<String> describe)
      throws InterruptedException {
    Output output = common.output();
    String token = server.owners().tokens().issue(OWNER, "demo", null, null).text();
    ServeCommand.announce(server, output);
    if (output.isJson()) {
      Map<String, Object> result =
          Json.object("pins", pins, "owner", OWNER, "token", token, "daemons", daemons);
      result.compute("site", (_, _) -> site);
      output.json(result);
    } else {
      describe.accept(token);
      output.line("");
      output.line((exit ? "" : "Press Ctrl-C to stop. ") + "The data stays in " + node.data + ".");
      if (site != null && !exit) {
        output.line("");
        output.line("Open the example site through the gateway:");
        output.line("  " + site);
      }
    }
    output.flush();
    while (!exit && !common.interruption().await(WAIT)) {
      // Wait for a signal.
    }
  }
}
