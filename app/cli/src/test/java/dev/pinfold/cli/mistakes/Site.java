package dev.pinfold.cli.mistakes;

import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.node.Server;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The machines of one sequence: in-process servers with their disks and configuration files.
final class Site implements AutoCloseable {

  /// Ends a sequence that hangs. No passing sequence depends on it.
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /// The ports of a machine: its admin API, its cluster port and those of its shard replicas.
  private static final int PORTS = 6;

  private static final JsonMapper JSON = new JsonMapper();

  final Path directory;
  final Random random;
  final SortedMap<String, Server> running = new TreeMap<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, Integer> outcomes;
  private final Map<String, Integer> ports = new HashMap<>();
  private final List<String> steps = new ArrayList<>();

  /// @param outcomes counts what the steps led to, which shows what a run has covered
  Site(Path directory, Random random, Map<String, Integer> outcomes) {
    this.directory = directory;
    this.random = random;
    this.outcomes = outcomes;
  }

  /// Returns the first of a machine's ports.
  private int port(String name) {
    return ports.computeIfAbsent(name, _ -> Ports.range(PORTS));
  }

  String admin(String name) {
    return "127.0.0.1:" + port(name);
  }

  String address(String name) {
    return "127.0.0.1:" + (port(name) + 1);
  }

  String member(String name) {
    return name + "=" + address(name);
  }

  Path data(String name) {
    return directory.resolve(name);
  }

  String file(String name) {
    return directory.resolve(name + ".yaml").toString();
  }

  NodeConfig config(String name) {
    return NodeConfig.read(Path.of(file(name)), Map.of(), Map.of());
  }

  void configure(String name, Map<String, Object> sections) throws IOException {
    Map<String, Object> all = new HashMap<>(sections);
    all.put("data", data(name).toString());
    all.put("admin", Map.of("listen", admin(name)));
    all.put("cluster", Map.of("enabled", false));
    all.put("pinning", Map.of("enabled", false));
    all.put("log", Map.of("level", "warn"));
    all.put("memory", Map.of("block-cache", "8MiB", "write-buffer", "1MiB"));
    JSON.writeValue(Path.of(file(name)).toFile(), all);
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  /// Starts a server unless it is running. A refusal is a valid outcome.
  void serve(String name) {
    try {
      running.computeIfAbsent(name, _ -> Server.start(config(name), 0));
    } catch (ProblemException e) {
      note(name + " did not start: " + e.problem().message());
      count("serve: " + e.problem().code());
    }
  }

  void stop(String name) {
    Server server = running.remove(name);
    if (server != null) {
      note("stop " + name);
      server.close();
    }
  }

  void stopAll() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  void wipe(String name) throws IOException {
    stop(name);
    note("wipe " + name);
    Disk.deleteTree(data(name));
  }

  /// Runs a command, and returns whether it succeeded.
  ///
  /// @param interrupted whether to interrupt the command at its first opportunity
  boolean command(boolean interrupted, List<String> words) {
    CommandRun run =
        CommandRun.run(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            interrupted ? Runnable::run : _ -> {},
            words.toArray(String[]::new));
    note("pinfold " + String.join(" ", words) + " [" + run.code() + "] " + run.err().strip());
    count(
        String.join(" ", words.stream().takeWhile(word -> word.matches("[a-z]+")).toList())
            + (run.code() == 0 ? ": done" : interrupted ? ": interrupted" : ": refused"));
    if (run.err().contains("internal error")) {
      fail("a command failed with an internal error");
    }
    return run.code() == 0;
  }

  JsonNode get(String name, String route) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + admin(name) + route))
            .timeout(TIMEOUT)
            .build();
    try {
      return JSON.readTree(http.send(request, HttpResponse.BodyHandlers.ofByteArray()).body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Waits for a condition that need not come true, as an operator would, and returns whether it
  /// did.
  static boolean pause(Duration limit, BooleanSupplier condition) {
    for (long start = System.nanoTime(); !condition.getAsBoolean(); ) {
      if (System.nanoTime() - start > limit.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(200_000_000);
    }
    return true;
  }

  static void await(Supplier<String> failure, BooleanSupplier condition) {
    if (!pause(TIMEOUT, condition)) {
      fail(failure.get());
    }
  }

  void note(String step) {
    steps.add(step.replace(directory + "/", ""));
  }

  void count(String outcome) {
    outcomes.merge(outcome, 1, Integer::sum);
  }

  String steps() {
    return String.join("\n", steps);
  }

  @Override
  public void close() {
    try (http) {
      stopAll();
    }
  }
}
