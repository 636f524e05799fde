package dev.pinfold.cassandra;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node of a [Ring]: a process that can be killed, paused, and restarted with its data.
///
/// Safe for use by many threads. Kill, pause and start operations are serialized.
public final class RingNode {

  /// The shell becomes the node. The child that it leaves behind looks every second whether the
  /// owner is there, and kills the node when it is not. An owner that was killed and that nobody
  /// has waited for is a zombie: it still takes signals.
  private static final String ENDS_WITH_OWNER =
      """
      owner=$1
      shift
      there() { kill -0 "$1" 2>/dev/null && ! grep -qs '^State:.*Z' "/proc/$1/status"; }
      (while there $$; do there "$owner" || kill -KILL $$; sleep 1; done) 2>/dev/null &
      exec "$@"
      """;

  /// Starts a command as an orphan, in its own session where that is possible, and prints its PID.
  private static final String DETACH = "$(command -v setsid) \"$@\" >&2 & echo $!";

  private static final int CONNECT_MILLIS = 1000;
  private static final long PAUSE_MILLIS = 50;
  private static final int LAST_LINES = 40;

  private final String name;
  private final InetSocketAddress address;

  private final RingOptions.Place place;
  private final NodeFiles files;
  private final NodeProgram program;
  private final RingOptions options;

  private final ProcessHandle owner;

  @GuardedBy("this")
  private @Nullable ProcessHandle process;

  @GuardedBy("this")
  private boolean paused;

  @GuardedBy("this")
  private List<String> clockPrefix = List.of();

  /// @param owner the process with which the node ends, however that ends
  RingNode(
      String name,
      InetSocketAddress address,
      RingOptions.Place place,
      NodeFiles files,
      NodeProgram program,
      RingOptions options,
      ProcessHandle owner) {
    this.name = name;
    this.address = address;

    this.place = place;
    this.files = files;
    this.program = program;
    this.options = options;

    this.owner = owner;
  }

  /// Takes a process for the node that another JVM has launched as such.
  synchronized void adopt(ProcessHandle running) {
    process = running;
  }

  /// Its process, if it runs.
  synchronized Optional<ProcessHandle> process() {
    return Optional.ofNullable(process).filter(ProcessHandle::isAlive);
  }

  NodeProgram program() {
    return program;
  }

  /// Starts the node without waiting for it.
  void launch() throws IOException {
    launch(program.command());
  }

  synchronized void launch(List<String> command) throws IOException {
    if (isRunning()) {
      throw new IllegalStateException(name + " runs already");
    }
    List<String> shell =
        new ArrayList<>(
            List.of("/bin/sh", "-c", ENDS_WITH_OWNER, "sh", Long.toString(owner.pid())));
    shell.addAll(clockPrefix);
    shell.addAll(command);
    process = spawn(shell);
    paused = false;
  }

  /// A node that another process owns is detached, so that it survives if this JVM is killed with
  /// its descendants.
  private ProcessHandle spawn(List<String> shell) throws IOException {
    ProcessBuilder.Redirect log = ProcessBuilder.Redirect.appendTo(files.output().toFile());
    ProcessBuilder builder =
        new ProcessBuilder().redirectInput(Path.of("/dev/null").toFile()).redirectError(log);
    if (owner.equals(ProcessHandle.current())) {
      return builder.command(shell).redirectOutput(log).start().toHandle();
    }
    List<String> detached = new ArrayList<>(List.of("/bin/sh", "-c", DETACH, "sh"));
    detached.addAll(shell);
    try (BufferedReader pid = builder.command(detached).start().inputReader()) {
      return ProcessHandle.of(Long.parseLong(pid.readLine()))
          .orElseThrow(() -> new IOException(name + " exited at once; see " + files.output()));
    }
  }

  /// Waits until clients can connect.
  void awaitListening(Deadline deadline) throws IOException, InterruptedException {
    while (!listens()) {
      if (!isRunning()) {
        throw problem("cassandra_ended", "A node exited during its startup.");
      }
      if (deadline.hasPassed()) {
        throw problem("cassandra_too_slow", "A node did not start in time.");
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  ProblemException problem(String code, String message) throws IOException {
    return new ProblemException(
        Problem.of(Problem.Kind.UNAVAILABLE, code, message)
            .with("node", name)
            .with("logs", files.logs())
            .with("last", "\n" + lastLines(files.output()) + lastLines(files.systemLog())));
  }

  private static String lastLines(Path file) throws IOException {
    if (!Files.exists(file)) {
      return "";
    }
    List<String> lines = Files.readAllLines(file);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()))
        + "\n";
  }

  private boolean listens() {
    try (Socket socket = new Socket()) {
      socket.connect(address, CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      // Refused: nobody listens yet, or any more.
      return false;
    }
  }

  /// Starts it again on its data after it was killed or stopped; returns when clients can connect.
  /// The other nodes may take a few seconds more to notice: [Ring#awaitUp()] waits for that.
  ///
  /// @throws IllegalStateException if it runs
  public void start() throws IOException, InterruptedException {
    launch();
    awaitListening(Deadline.in(options.startTimeout()));
  }

  /// Sets the node's wall clock ahead of the machine's from its next start. Requires `faketime`.
  public synchronized void setClockAhead(Duration offset) throws IOException, InterruptedException {
    // The program would run the node as its child, so only its library is used.
    String library =
        Programs.run(
            "faketime",
            List.of("faketime", "-m", "-f", "+0", "printenv", "LD_PRELOAD"),
            files.logs().resolve("faketime.log"));
    String timers = program instanceof ScyllaProgram scylla ? scylla.timerLibrary() + ":" : "";
    clockPrefix =
        List.of(
            "env",
            "LD_PRELOAD=" + timers + library.strip(),
            "FAKETIME=+" + offset.toSeconds(),
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "FAKETIME_FORCE_MONOTONIC_FIX=0");
  }

  /// Sets the tombstones at which, from the node's next start, Cassandra aborts a read and ScyllaDB
  /// ends a page.
  public void limitTombstones(int limit) throws IOException {
    boolean scylla = program instanceof ScyllaProgram;
    Files.writeString(
        directory().resolve(scylla ? "conf/scylla.yaml" : "conf/cassandra.yaml"),
        scylla
            ? "query_tombstone_page_limit: %d%n".formatted(limit)
            : "tombstone_warn_threshold: %d%ntombstone_failure_threshold: %1$d%n".formatted(limit),
        StandardOpenOption.APPEND);
  }

  /// Returns the command prefix that gives a process the same wall clock as the node.
  public synchronized List<String> clockPrefix() {
    return clockPrefix;
  }

  /// Ends it as `kill -9` does: it tells nobody, and what it had not handed to the system is lost.
  /// Does nothing if it does not run.
  public void kill() {
    end(ProcessHandle::destroyForcibly);
  }

  /// Ends it as an operator would: it tells the others, and writes all it has to disk. A paused
  /// node is resumed for that.
  public void stop() throws IOException, InterruptedException {
    if (isPaused()) {
      resume();
    }
    end(ProcessHandle::destroy);
  }

  /// Waits without the lock, so that a node that does not stop can be killed meanwhile; and not
  /// interruptibly, as a caller that gives up would leave the process to nobody.
  private void end(Consumer<ProcessHandle> how) {
    ProcessHandle running;
    synchronized (this) {
      running = process;
    }
    if (running != null) {
      how.accept(running);
      running.onExit().join();
    }
  }

  /// Stops its time: it keeps its connections, and answers nothing.
  public synchronized void pause() throws IOException, InterruptedException {
    signal("STOP");
    paused = true;
  }

  /// Lets it go on where it was paused.
  public synchronized void resume() throws IOException, InterruptedException {
    signal("CONT");
    paused = false;
  }

  private synchronized void signal(String signal) throws IOException, InterruptedException {
    ProcessHandle running = process;
    if (running == null || !running.isAlive()) {
      throw new IllegalStateException(name + " does not run, so it gets no signal " + signal);
    }
    Programs.run(
        "kill",
        List.of("kill", "-" + signal, Long.toString(running.pid())),
        files.logs().resolve("signal.log"));
  }

  /// Whether its process is there, paused or not.
  public synchronized boolean isRunning() {
    return process != null && process.isAlive();
  }

  /// Whether it answers: it runs, is not paused, and clients can connect.
  public boolean isUp() {
    return answers() && listens();
  }

  /// Whether it runs and is not paused.
  synchronized boolean answers() {
    return isRunning() && !paused;
  }

  synchronized boolean isPaused() {
    return isRunning() && paused;
  }

  /// What it says about itself and the others.
  NodeStatus status() throws IOException {
    return program.status();
  }

  String host() {
    return address.getAddress().getHostAddress();
  }

  /// Runs `nodetool` on it, in a JVM of its own.
  ///
  /// @return what it printed
  /// @throws ProblemException `program_failed` if it failed; its output is in the details
  public String nodetool(String... arguments) throws IOException, InterruptedException {
    Path output = Files.createTempFile(files.logs(), "nodetool", ".log");
    try {
      return Programs.run(
          "nodetool " + String.join(" ", arguments), program.nodetool(List.of(arguments)), output);
    } finally {
      Files.delete(output);
    }
  }

  /// Returns the metrics of a ScyllaDB node, in the text format of Prometheus.
  public String metrics() throws IOException {
    return ((ScyllaProgram) program).metrics();
  }

  /// Returns the processor time that its current process has used.
  public Duration processorTime() {
    return process().flatMap(running -> running.info().totalCpuDuration()).orElseThrow();
  }

  /// Where clients reach it.
  public InetSocketAddress address() {
    return address;
  }

  /// The data centre and the rack that it says it is in.
  public RingOptions.Place place() {
    return place;
  }

  /// What its log says so far, over all its starts.
  public String log() throws IOException {
    return Files.exists(program.log()) ? Files.readString(program.log()) : "";
  }

  /// Its configuration, data and logs.
  public Path directory() {
    return files.directory();
  }

  void deleteData() throws IOException {
    files.deleteData();
  }

  @Override
  public String toString() {
    return name + " at " + address;
  }
}
