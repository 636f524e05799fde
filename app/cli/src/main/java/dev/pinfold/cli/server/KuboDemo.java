package dev.pinfold.cli.server;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.Output;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.node.Server;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Wish;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// The demo with real peers: three Kubo daemons, and files that replicate from the first to the
/// others.
final class KuboDemo implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String GREETING = "hello.txt";
  private static final String SITE = "website";

  private final Path directory;
  private final Interruption interruption;
  private final List<DemoDaemon> daemons = new ArrayList<>();
  private final List<URI> apis = new ArrayList<>();
  private final Map<String, Cid> files = new LinkedHashMap<>();

  /// @param directory holds the repositories and the sample files
  KuboDemo(Path program, Path directory, Interruption interruption) {
    this.directory = directory;
    this.interruption = interruption;
    for (int i = 1; i <= DemoCommand.PEERS; i++) {
      daemons.add(new DemoDaemon(program, directory.resolve("ipfs-" + i)));
    }
  }

  /// Starts the daemons, and returns the RPC API of the one that receives uploads.
  URI startDaemons() throws IOException, InterruptedException {
    for (DemoDaemon daemon : daemons) {
      daemon.start();
    }
    for (DemoDaemon daemon : daemons) {
      apis.add(daemon.awaitApi(interruption));
    }
    return apis.getFirst();
  }

  /// Starts an agent for each daemon, adds the files to the first daemon, and waits until their
  /// replicas exist.
  ///
  /// @return the number of pins
  int replicate(Server server, Owner owner) throws IOException, InterruptedException {
    Instant started = Instant.now();
    for (int i = 0; i < daemons.size(); i++) {
      server.startAgent(daemons.get(i).name(), apis.get(i), null);
    }
    for (Path file : writeFiles()) {
      String printed = daemons.getFirst().run("add", "-rQ", "--pin=false", file.toString());
      files.put(file.getFileName().toString(), Cid.parse(printed.lines().toList().getLast()));
    }
    // Peers of an earlier run still look alive for a while.
    await(
        () ->
            server.peers().all().stream()
                    .filter(peer -> !peer.seen().isBefore(started) && peer.error().isEmpty())
                    .count()
                >= daemons.size());
    List<Wish> wishes = new ArrayList<>();
    files.forEach(
        (name, cid) -> {
          PinSpec.Builder spec =
              new PinSpec.Builder().name(name).replication(replicas(name), replicas(name));
          wishes.add(Wish.of(cid, spec.build(), true));
        });
    server.service().want(owner, wishes).forEach(Outcome::orThrow);
    await(
        () ->
            files.keySet().stream()
                .allMatch(name -> holders(server, name).size() >= replicas(name)));
    return files.size();
  }

  private int replicas(String name) {
    return name.equals(GREETING) ? daemons.size() : 2;
  }

  private List<Path> writeFiles() throws IOException {
    Path folder = Files.createDirectories(directory.resolve("files").toAbsolutePath());
    Path site = Files.createDirectories(folder.resolve(SITE));
    Files.writeString(
        site.resolve("index.html"),
        """
        <!doctype html>
        <title>Pinfold demo</title>
        <link rel="stylesheet" href="style.css">
        <h1>Pinned by Pinfold</h1>
        """);
    Files.writeString(site.resolve("style.css"), "h1 { font-family: sans-serif }\n");
    Path sample = folder.resolve("pins.ndjson");
    try (InputStream in = KuboDemo.class.getResourceAsStream(SamplePins.RESOURCE)) {
      Files.copy(Objects.requireNonNull(in), sample, StandardCopyOption.REPLACE_EXISTING);
    }
    return List.of(
        Files.writeString(folder.resolve(GREETING), "Hello from Pinfold!\n"), site, sample);
  }

  private void await(BooleanSupplier condition) throws InterruptedException {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      interruption.await(POLL_INTERVAL);
      interruption.check();
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.UNAVAILABLE,
                    ErrorCodes.DEMO_DAEMON_FAILED,
                    "The demo's daemons did not replicate the files in time. See daemon.log in each"
                        + " repository.")
                .with("directory", directory));
      }
    }
  }

  /// Returns the names of the peers that have pinned a file.
  private List<String> holders(Server server, String name) {
    Pin pin = server.services().store().pin(Objects.requireNonNull(files.get(name)));
    return server.peers().all().stream()
        .filter(
            peer -> {
              var placement = pin == null ? null : pin.placements().get(peer.id());
              return placement != null && placement.status() == PlacementStatus.PINNED;
            })
        .map(Peer::name)
        .sorted()
        .toList();
  }

  /// Waits until the gateway serves the example site, and returns its link.
  URI awaitSite(Server server, URI gateway) throws InterruptedException {
    Cid site = Objects.requireNonNull(files.get(SITE));
    await(
        () ->
            Stream.ofNullable(server.services().store().pin(site)).anyMatch(server::gatewayServes));
    return gateway.resolve("/ipfs/" + site + "/");
  }

  /// Returns the RPC API of each daemon.
  List<URI> apis() {
    return List.copyOf(apis);
  }

  /// Prints where the files are, and commands to try.
  void describe(Server server, String token, Output output) {
    output.line("");
    output.line("Three Kubo daemons are running on this machine, without internet access:");
    for (int i = 0; i < daemons.size(); i++) {
      output.line("  " + daemons.get(i).name() + "  " + apis.get(i));
    }
    output.line("");
    output.line("These files were added to ipfs-1, and are now pinned on:");
    files.forEach(
        (name, cid) ->
            output.line(
                "  %-11s  %s  %s".formatted(name, cid, String.join(", ", holders(server, name)))));
    Cid greeting = files.get(GREETING);
    output.line("");
    output.line("Show a pin's status on each peer:");
    output.line("  curl " + server.clusterUri() + "/pins/" + greeting);
    output.line("Read the file from ipfs-3:");
    output.line("  curl -X POST '" + apis.getLast() + "/api/v0/cat?arg=" + greeting + "'");
    output.line("Upload a file of your own, with two replicas:");
    output.line("  curl -F file=@FILE '" + server.clusterUri() + "/add?replication=2'");
    output.line("List the pins through the Pinning Service API:");
    output.line("  curl -H 'Authorization: Bearer " + token + "' " + server.pinningUri() + "/pins");
  }

  /// Stops the daemons. If this fails, they stop when the process exits.
  @Override
  public void close() throws IOException {
    for (DemoDaemon daemon : daemons) {
      daemon.close();
    }
  }
}
