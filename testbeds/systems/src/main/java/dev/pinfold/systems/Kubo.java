package dev.pinfold.systems;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.Disk;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/// A Kubo daemon with a temporary repository. It listens on the loopback address only, has no
/// content routing, and contacts no other host.
///
/// The `ipfs` program comes from the PATH, or is installed with micromamba. If neither is possible,
/// creating a daemon skips the calling test.
public final class Kubo implements Closeable {

  private static final String EMPTY_DIRECTORY = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int COMMAND_TIMEOUT_MINUTES = 5;

  private final Path program = program();
  private final SystemProcess daemon = new SystemProcess(false);
  private final int swarmPort = Ports.free();
  private final int gatewayPort;
  private Path repository = daemon.data();
  private boolean noFetch = true;
  private volatile String id = "";

  /// @param gatewayPort 0 for a daemon without a gateway
  private Kubo(int gatewayPort) throws IOException {
    this.gatewayPort = gatewayPort;
  }

  /// Creates an empty repository and starts a daemon on it.
  ///
  /// @throws TestAbortedException if Kubo is not available
  public static Kubo start() throws IOException {
    return start(new Kubo(0));
  }

  /// Like [#start], with a [gateway][#gateway] that has `NoFetch` set.
  public static Kubo startWithGateway() throws IOException {
    return start(new Kubo(Ports.free()));
  }

  /// Like [#startWithGateway], with `NoFetch` off, which is Kubo's default.
  public static Kubo startWithFetchingGateway() throws IOException {
    Kubo kubo = new Kubo(Ports.free());
    kubo.noFetch = false;
    return start(kubo);
  }

  /// Like [#startWithGateway], with the repository in an existing empty directory, which is not
  /// deleted on close.
  public static Kubo startIn(Path directory) throws IOException {
    Kubo kubo = new Kubo(Ports.free());
    kubo.repository = directory;
    return start(kubo);
  }

  /// Starts a daemon with the identity of this one, and an empty repository.
  public Kubo startClone() throws IOException {
    Kubo clone = new Kubo(0);
    clone.createRepository();
    File file = clone.repository.resolve("config").toFile();
    ObjectNode config = (ObjectNode) JSON.readTree(file);
    config.set("Identity", JSON.readTree(repository.resolve("config").toFile()).get("Identity"));
    JSON.writeValue(file, config);
    clone.id = id;
    clone.daemon.run("Daemon is ready", clone.command("daemon"));
    return clone;
  }

  private static Kubo start(Kubo kubo) throws IOException {
    kubo.createRepository();
    kubo.daemon.run("Daemon is ready", kubo.command("daemon"));
    return kubo;
  }

  /// Returns the path of the `ipfs` program, which is installed if necessary.
  ///
  /// @throws TestAbortedException if Kubo is not available
  public static Path program() throws IOException {
    return Installed.program("kubo", "ipfs");
  }

  private void createRepository() throws IOException {
    run("init", "--empty-repo", "--profile=test");
    File file = repository().resolve("config").toFile();
    ObjectNode config = (ObjectNode) JSON.readTree(file);
    try (InputStream offline = Kubo.class.getResourceAsStream("offline-kubo.json")) {
      config.setAll((ObjectNode) JSON.readTree(Objects.requireNonNull(offline)));
    }
    ObjectNode addresses = config.putObject("Addresses");
    addresses.putArray("API").add("/ip4/127.0.0.1/tcp/" + daemon.port()).add("/unix" + socket());
    addresses.putArray("Swarm").add("/ip4/127.0.0.1/tcp/" + swarmPort);
    if (gatewayPort != 0) {
      addresses.put("Gateway", "/ip4/127.0.0.1/tcp/" + gatewayPort);
      config.withObjectProperty("Gateway").put("NoFetch", noFetch).put("NoDNSLink", true);
    }
    JSON.writeValue(file, config);
    id = config.path("Identity").path("PeerID").asText();
    // `ipfs init` pins the empty directory. Tests start without any pin.
    run("--offline", "pin", "rm", EMPTY_DIRECTORY);
  }

  /// Kills the daemon with SIGKILL. Does nothing if it is not running.
  public void kill() {
    daemon.kill();
  }

  /// Kills the daemon if it is running, and starts it again on the same repository.
  public void restart() throws IOException {
    kill();
    Files.deleteIfExists(socket());
    daemon.start();
  }

  /// Restarts the daemon on the same ports with an empty repository and a new peer ID.
  public void wipe() throws IOException {
    kill();
    Disk.deleteTree(repository());
    createRepository();
    restart();
  }

  /// Suspends the daemon with SIGSTOP, or resumes it.
  public void freeze(boolean frozen) throws IOException {
    daemon.freeze(frozen);
  }

  /// Returns the base URL of the RPC API, without a path.
  public URI api() {
    return daemon.url("http", "");
  }

  /// Returns the base URL of the gateway of a daemon from [#startWithGateway].
  public URI gateway() {
    return URI.create("http://127.0.0.1:" + gatewayPort);
  }

  /// Returns the Unix socket on which the daemon also serves its RPC API.
  public Path socket() {
    return daemon.home().resolve("api.sock");
  }

  /// Returns the path at which the daemon looks for CA certificates when it starts.
  public Path trustFile() {
    return daemon.home().resolve("ca.pem");
  }

  /// Returns the repository directory (`IPFS_PATH`).
  public Path repository() {
    return repository;
  }

  /// Returns the daemon's peer ID.
  public String id() {
    return id;
  }

  /// Returns the multiaddress that other daemons dial, including the peer ID.
  public String swarmAddress() {
    return "/ip4/127.0.0.1/tcp/" + swarmPort + "/p2p/" + id;
  }

  /// Opens a swarm connection to another daemon.
  public void connect(Kubo other) throws IOException {
    run("swarm", "connect", other.swarmAddress());
  }

  /// Adds a file without pinning it, and returns its CID.
  ///
  /// @param options further options of `ipfs add`, such as `--cid-version=1` or `--only-hash`
  public String add(byte[] content, String... options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("add", "-Q", "--pin=false"));
    arguments.addAll(List.of(options));
    return new String(pipe(content, arguments.toArray(String[]::new)), UTF_8).strip();
  }

  /// Returns whether the daemon has a recursive or direct pin on exactly this CID. Like Kubo, it
  /// treats versions 0 and 1 of a CID as different.
  public boolean isPinned(String cid) throws IOException {
    return pins().contains(cid);
  }

  /// Returns the CIDs of all recursive and direct pins, sorted.
  public List<String> pins() throws IOException {
    return Stream.concat(
            run("pin", "ls", "-q", "--type=recursive").lines(),
            run("pin", "ls", "-q", "--type=direct").lines())
        .sorted()
        .toList();
  }

  /// Returns whether the block is in the local repository. Never fetches it.
  public boolean hasBlock(String cid) throws IOException {
    Result result = attempt(new byte[0], "--offline", "block", "stat", cid);
    if (result.status() != 0 && !result.errors().contains("not found locally")) {
      throw new IOException("ipfs block stat failed: " + result.errors());
    }
    return result.status() == 0;
  }

  /// Returns the file in which the daemon stores a block.
  public Path blockFile(String cid) throws IOException {
    byte[] block = pipe(new byte[0], "block", "get", "--offline", cid);
    try (Stream<Path> files = Files.walk(repository.resolve("blocks"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Arrays.equals(block, Files.readAllBytes(file))) {
          return file;
        }
      }
    }
    throw new NoSuchFileException("block " + cid);
  }

  /// Runs an `ipfs` command on this repository and returns its stripped standard output.
  ///
  /// @throws IOException if the command fails
  public String run(String... arguments) throws IOException {
    return new String(pipe(new byte[0], arguments), UTF_8).strip();
  }

  /// Runs an `ipfs` command with the given standard input and returns its standard output.
  ///
  /// @throws IOException if the command fails
  public byte[] pipe(byte[] input, String... arguments) throws IOException {
    Result result = attempt(input, arguments);
    if (result.status() != 0) {
      throw new IOException("ipfs " + String.join(" ", arguments) + " failed: " + result.errors());
    }
    return result.output();
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Result(int status, byte[] output, String errors) {}

  private Result attempt(byte[] input, String... arguments) throws IOException {
    Path streams = Files.createTempDirectory(daemon.home(), "command");
    try {
      Process process =
          new ProcessBuilder(command(arguments))
              .redirectInput(Files.write(streams.resolve("in"), input).toFile())
              .redirectOutput(streams.resolve("out").toFile())
              .redirectError(streams.resolve("err").toFile())
              .start();
      Process ended =
          process
              .onExit()
              .completeOnTimeout(process, COMMAND_TIMEOUT_MINUTES, TimeUnit.MINUTES)
              .join();
      if (ended.isAlive()) {
        ended.destroyForcibly();
        throw new IOException("ipfs " + String.join(" ", arguments) + " timed out");
      }
      return new Result(
          process.exitValue(),
          Files.readAllBytes(streams.resolve("out")),
          new String(Files.readAllBytes(streams.resolve("err")), UTF_8));
    } finally {
      Disk.deleteTree(streams);
    }
  }

  private List<String> command(String... arguments) {
    return Stream.concat(
            Stream.of(
                "env",
                "IPFS_PATH=" + repository(),
                "IPFS_TELEMETRY=off",
                "SSL_CERT_FILE=" + trustFile(),
                program.toString()),
            Stream.of(arguments))
        .toList();
  }

  /// Kills the daemon and deletes its repository.
  @Override
  public void close() throws IOException {
    daemon.close();
  }
}
