package dev.pinfold.bench.served.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.systems.Ports;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs `pinfold serve` as a separate process.
public final class ServerProcess implements AutoCloseable {

  private static final long START_NANOS_MAX = 300_000_000_000L;
  private static final long STOP_SECONDS_MAX = 60;
  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();
  private static final AtomicInteger RECORDINGS = new AtomicInteger();

  private final ProcessBuilder command;
  private final Process process;
  private final Path data;
  private final Path log;
  private final long startNanos;
  private final int clusterPort;
  private final int pinningPort;
  private final int adminPort;

  private ServerProcess(ProcessBuilder command, Path data, int... ports) throws IOException {
    this.command = command;
    this.data = data;
    this.log = data.resolve("server.log");
    this.startNanos = System.nanoTime();
    this.process =
        track(command.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start());
    this.clusterPort = ports[0];
    this.pinningPort = ports[1];
    this.adminPort = ports[2];
  }

  /// Starts one and waits until it is ready.
  public static ServerProcess start(Plan plan, Path data, String... options) throws IOException {
    ServerProcess server = launch(plan, data, options);
    server.awaitReady();
    return server;
  }

  /// Starts one and does not wait.
  public static ServerProcess launch(Plan plan, Path data, String... options) throws IOException {
    int[] ports = freePorts(3);
    Files.createDirectories(data);
    List<String> command = new ArrayList<>();
    command.addAll(List.of("serve", "--data", data.toString()));
    command.addAll(List.of("--cluster-listen", "127.0.0.1:" + ports[0]));
    command.addAll(List.of("--pinning-listen", "127.0.0.1:" + ports[1]));
    command.addAll(List.of("--admin-listen", "127.0.0.1:" + ports[2]));
    command.addAll(List.of("--set", "replication.min=2", "--set", "replication.max=2"));
    command.addAll(List.of(options));
    return new ServerProcess(pinfold(plan, jvmOptions(plan), command), data, ports);
  }

  /// Stops this server, and starts another with the same options and ports without waiting for it.
  public ServerProcess restart() throws IOException {
    close();
    return new ServerProcess(command, data, clusterPort, pinningPort, adminPort);
  }

  public Path data() {
    return data;
  }

  private static List<String> jvmOptions(Plan plan) throws IOException {
    List<String> jvm = new ArrayList<>(plan.jvm());
    if (plan.jfr() != null) {
      Files.createDirectories(plan.jfr());
      Path file = plan.jfr().resolve("server-" + RECORDINGS.incrementAndGet() + "-%p.jfr");
      jvm.add("-XX:StartFlightRecording=settings=profile,filename=" + file);
    }
    return jvm;
  }

  /// Starts `pinfold db serve` with a heap of 1 GB, and does not wait for it.
  public static Process startDocuments(Plan plan, Path data, int port) throws IOException {
    List<String> jvm = jvmOptions(plan);
    jvm.addFirst("-Xmx1g");
    Files.createDirectories(data);
    return track(
        pinfold(
                plan,
                jvm,
                List.of(
                    "db",
                    "serve",
                    "--db",
                    data.resolve("db").toString(),
                    "--listen",
                    "127.0.0.1:" + port))
            .redirectOutput(data.resolve("server.log").toFile())
            .start());
  }

  /// Starts an agent of the given servers. Its output goes to the log of the first.
  public static Process startAgent(
      Plan plan, List<ServerProcess> servers, URI daemon, String peer, String... options)
      throws IOException {
    String addresses =
        servers.stream()
            .map(server -> "http://127.0.0.1:" + server.adminPort)
            .collect(Collectors.joining(","));
    List<String> words =
        new ArrayList<>(
            List.of("agent", "--server=" + addresses, "--ipfs=" + daemon, "--peer=" + peer));
    words.addAll(List.of(options));
    Path log = servers.getFirst().log;
    Process agent =
        pinfold(plan, plan.jvm(), words)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    RUNNING.add(agent);
    return agent;
  }

  /// Registers a process to be killed when the benchmark exits.
  public static Process track(Process process) {
    RUNNING.add(process);
    return process;
  }

  public ProcessHandle handle() {
    return process.toHandle();
  }

  /// Creates the class archives, as `pinfold init` and the installation of a package do.
  public static void archiveClasses(Plan plan) throws IOException, InterruptedException {
    for (String function : List.of("archive_commands", "archive_server")) {
      if (shell(plan, function, List.of(), List.of()).start().waitFor() != 0) {
        throw new IllegalStateException(function + " failed in " + plan.folder());
      }
    }
  }

  /// Returns the command, started as its checkout or package starts it.
  private static ProcessBuilder pinfold(Plan plan, List<String> jvm, List<String> words) {
    return shell(plan, "launch", jvm, words);
  }

  /// Calls a function of `launch.sh`.
  private static ProcessBuilder shell(
      Plan plan, String function, List<String> jvm, List<String> words) {
    Path folder = plan.folder();
    Path script = folder.resolve(plan.isInstalled() ? "launch.sh" : "../../../etc/launch.sh");
    String java =
        plan.isInstalled()
            ? folder.resolveSibling("runtime").toString()
            : System.getProperty("java.home");
    List<String> command =
        new ArrayList<>(
            List.of(
                "sh",
                "-c",
                ". \"$0\" && " + function + " \"$@\"",
                script.toString(),
                java,
                folder.toString()));
    command.addAll(words);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("PINFOLD_JAVA_OPTS", String.join(" ", jvm));
    return builder;
  }

  private static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  /// Returns free ports on the loopback address.
  public static int[] freePorts(int count) {
    return IntStream.generate(Ports::free).limit(count).toArray();
  }

  /// Runs a command of `pinfold` to its end, and returns what it said.
  public static String run(Plan plan, String... words) throws IOException, InterruptedException {
    return run(plan, Stream.empty(), words);
  }

  /// Runs a command with the given lines on its standard input.
  public static String run(Plan plan, Stream<byte[]> lines, String... words)
      throws IOException, InterruptedException {
    Process process = pinfold(plan, plan.jvm(), List.of(words)).start();
    RUNNING.add(process);
    try (OutputStream in = new BufferedOutputStream(process.getOutputStream(), 64 << 10)) {
      for (Iterator<byte[]> each = lines.iterator(); each.hasNext(); ) {
        in.write(each.next());
      }
    } catch (IOException _) {
      // It has ended, and says why.
    }
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    int code = process.waitFor();
    RUNNING.remove(process);
    if (code != 0) {
      throw new IllegalStateException(
          String.join(" ", words) + " exited with " + code + ": " + said);
    }
    return said;
  }

  /// Waits until a path of an API is answered with 200.
  ///
  /// @return nanoseconds since the start of the process
  public long await(int port, String path) throws IOException {
    while (true) {
      try {
        if (RawHttp.ask(port, "GET", path, "", "").status() == 200) {
          return System.nanoTime() - startNanos;
        }
      } catch (IOException e) {
        // It does not listen yet.
      }
      if (!process.isAlive() || System.nanoTime() - startNanos > START_NANOS_MAX) {
        throw new IllegalStateException("the server did not start: " + Files.readString(log));
      }
      pause();
    }
  }

  private static void pause() {
    try {
      Thread.sleep(2);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  public void awaitReady() throws IOException {
    await(adminPort, "/health/ready");
  }

  public int clusterPort() {
    return clusterPort;
  }

  public int pinningPort() {
    return pinningPort;
  }

  public int adminPort() {
    return adminPort;
  }

  /// A token of an owner, for the Pinning Service API.
  public String token(String owner) throws IOException {
    return RawHttp.ask(adminPort, "POST", "/v1/owners/" + owner + "/tokens", "", "{}")
        .field("token");
  }

  public Scrape scrape() throws IOException {
    return new Scrape(RawHttp.ask(adminPort, "GET", "/metrics", "", "").orThrow());
  }

  /// Bytes of heap in use after a collection.
  public long liveHeapBytes() throws IOException, InterruptedException {
    Process jcmd =
        new ProcessBuilder(tool("jcmd"), Long.toString(process.pid()), "GC.run")
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    jcmd.waitFor();
    return scrape().heapBytes();
  }

  /// The time of processors that it has used so far.
  public long processorNanos() {
    return process.toHandle().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  /// How many threads (`task`) or open files (`fd`) it has.
  public long count(String what) throws IOException {
    try (Stream<Path> all = Files.list(Path.of("/proc/" + process.pid(), what))) {
      return all.count();
    }
  }

  /// A figure of its memory as Linux has it, in bytes: `VmHWM` is the most that it has had.
  public long memoryBytes(String name) throws IOException {
    return memoryBytes(process, name);
  }

  /// Returns a memory figure of any process, in bytes.
  public static long memoryBytes(Process process, String name) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
      if (line.startsWith(name + ":")) {
        return Long.parseLong(line.replaceAll("[^0-9]", "")) << 10;
      }
    }
    return 0;
  }

  /// Ends it as a loss of power would.
  public void kill() throws InterruptedException {
    process.destroyForcibly();
    process.waitFor();
    RUNNING.remove(process);
  }

  /// Ends all that run, at once.
  public static void killAll() {
    for (Process process : RUNNING) {
      process.destroyForcibly();
      process.onExit().join();
    }
  }

  /// Ends it in order.
  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        process.waitFor();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    RUNNING.remove(process);
  }
}
