package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the same files from Kubo directly, through nginx and through the gateway, in turn. The
/// gateway's guarantee is matched by nginx in front of a second daemon, which has `HashOnRead`.
final class GatewayPart {

  private static final int FILES = 200;
  private static final int SMALL_BYTES = 4 << 10;
  private static final int CONNECTIONS = 16;
  private static final Poll POLL = Poll.every(100, Duration.ofMinutes(2));

  /// A tuned proxy: persistent connections, a large buffer, and no log or temporary files.
  private static String nginxConfig(int daemonPort, int port) {
    return """
      daemon off; worker_processes auto; pid nginx.pid;
      events {}
      http {
        access_log off; keepalive_requests 10000000;
        client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
        uwsgi_temp_path temp; scgi_temp_path temp;
        upstream kubo { server 127.0.0.1:%s; keepalive 64; keepalive_requests 10000000; }
        server {
          listen 127.0.0.1:%s;
          location / {
            proxy_pass http://kubo; proxy_http_version 1.1;
            proxy_set_header Connection ""; proxy_set_header Host 127.0.0.1;
            proxy_buffering off; proxy_buffer_size 64k; proxy_buffers 4 64k;
          }
        }
      }
      """
        .formatted(daemonPort, port);
  }

  /// A way to the content.
  ///
  /// @param proxy the process whose CPU time is reported, or null
  private record Route(String name, int port, @Nullable ProcessHandle proxy) {

    long cpuNanos() {
      return Stream.ofNullable(proxy)
          .flatMap(parent -> Stream.concat(Stream.of(parent), parent.children()))
          .mapToLong(process -> process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
          .sum();
    }
  }

  private interface Workload {
    double run(Route route) throws Exception;
  }

  private final Plan plan;
  private final Report report;
  private final long largeBytes;
  private final AtomicLong requests = new AtomicLong();
  private final List<String> small = new ArrayList<>();
  private String large = "";

  private GatewayPart(Plan plan, Report report) {
    this.plan = plan;
    this.report = report;
    this.largeBytes = plan.quick() ? 256L << 20 : 1L << 30;
  }

  /// A daemon with the files, and a server and nginx in front of it.
  private record Stack(Route kubo, Route nginx, Route gateway, ServerProcess server) {}

  static void run(Plan plan, PinSets sets, Report report) throws Exception {
    Path data = sets.empty("gateway");
    GatewayPart part = new GatewayPart(plan, report);
    Deque<AutoCloseable> started = new ArrayDeque<>();
    try {
      part.measure(
          part.start(data.resolve("plain"), false, started),
          part.start(data.resolve("hashing"), true, started));
    } finally {
      for (AutoCloseable each : started) {
        each.close();
      }
    }
    Disk.deleteTree(data);
  }

  /// @param hashing whether the daemon has `HashOnRead`, and the gateway its cache
  private Stack start(Path data, boolean hashing, Deque<AutoCloseable> started) throws IOException {
    int[] ports = ServerProcess.freePorts(2);
    Kubo kubo = Kubo.startWithGateway();
    started.push(kubo);
    kubo.run("config", "--json", "Datastore.HashOnRead", Boolean.toString(hashing));
    kubo.restart();
    ServerProcess server =
        ServerProcess.start(
            plan,
            data,
            "--ipfs=" + kubo.api(),
            "--set=replication.min=1",
            "--set=replication.max=1",
            "--set=gateway.cache-size=" + (hashing ? "32MiB" : "0"),
            "--set=gateway.listen=127.0.0.1:" + ports[0]);
    started.push(server);
    int direct = kubo.gateway().getPort();
    String prefix = data.toAbsolutePath().toString();
    Files.writeString(data.resolve("nginx.conf"), nginxConfig(direct, ports[1]));
    Process nginx =
        new ProcessBuilder("nginx", "-e", "stderr", "-p", prefix, "-c", prefix + "/nginx.conf")
            .inheritIO()
            .start();
    started.push(
        () -> {
          nginx.destroy();
          nginx.waitFor();
        });
    pinFiles(kubo, server, Files.createDirectories(data.resolve("files")));
    server.await(ports[0], "/ipfs/" + small.getLast());
    return new Stack(
        new Route("Kubo", direct, null),
        new Route(hashing ? "nginx with HashOnRead" : "nginx", ports[1], nginx.toHandle()),
        new Route(hashing ? "gateway, cached" : "gateway", ports[0], server.handle()),
        server);
  }

  private void pinFiles(Kubo kubo, ServerProcess server, Path files) throws IOException {
    small.clear();
    List<String> add = new ArrayList<>(List.of("add", "-q", "--pin=false", "--cid-version=1"));
    SplittableRandom random = new SplittableRandom(1);
    byte[] bytes = new byte[SMALL_BYTES];
    for (int i = 0; i <= FILES; i++) {
      Path file = files.resolve(Integer.toString(1_000 + i));
      try (OutputStream out = Files.newOutputStream(file)) {
        for (long left = i < FILES ? SMALL_BYTES : largeBytes; left > 0; left -= SMALL_BYTES) {
          random.nextBytes(bytes);
          out.write(bytes);
        }
      }
      add.add(file.toString());
    }
    kubo.run(add.toArray(String[]::new)).lines().forEach(small::add);
    Disk.deleteTree(files);
    try (RawHttp cluster = new RawHttp(server.clusterPort())) {
      for (String cid : small) {
        cluster.ask("POST", "/pins/" + cid, "", "").orThrow();
      }
      for (String cid : small) {
        POLL.until(
            "the file is pinned",
            () -> cluster.ask("GET", "/pins/" + cid, "", "").body().contains("\"pinned\""));
      }
    }
    large = small.removeLast();
  }

  private void measure(Stack plain, Stack hashing) throws Exception {
    ServerProcess server = plain.server();
    List<Route> routes =
        List.of(plain.kubo(), plain.nginx(), plain.gateway(), hashing.nginx(), hashing.gateway());
    // The optimizing compiler starts after 50,000 calls, and again after each new kind of request.
    for (int round = 0; round < 3; round++) {
      rate(routes.get(2), 2);
      rate(routes.get(4), 5);
      throughput(routes.get(2));
    }
    long warm = requests.get() + (plan.quick() ? 50_000 : 400_000);
    while (requests.get() < warm) {
      rate(routes.get(2), 2);
    }
    List<Double> rates =
        compare("4 KiB files", "requests/s", routes, route -> rate(route, plan.quick() ? 1 : 2));
    ratios("4 KiB files", rates, 0.85);
    goal("4 KiB files, cached / Kubo", rates.get(4) / rates.get(0), "times", Goal.atLeast(1));

    List<Double> latencies = compare("median latency", "ms", routes, this::latency);
    goal(
        "median latency, gateway - Kubo",
        latencies.get(2) - latencies.get(0),
        "ms",
        Goal.atMost(2));

    String file = (largeBytes >> 20) + " MiB file";
    List<Double> speeds = compare(file, "MB/s", routes.subList(0, 4), this::throughput);
    ratios(file, speeds, 0.95);

    long before = server.memoryBytes("VmRSS");
    try (RawHttp stalled = new RawHttp(routes.get(2).port())) {
      stalled.out().write(request("/ipfs/" + large));
      stalled.out().flush();
      throughput(routes.get(2));
      goal(
          "resident memory added by a fast and a stalled reader",
          Math.max(0, server.memoryBytes("VmRSS") - before) / 1e6,
          "MB",
          Goal.atMost(32));
    }
  }

  private List<Double> compare(String work, String unit, List<Route> routes, Workload workload)
      throws Exception {
    Map<Route, Long> cpu = new HashMap<>();
    Map<Route, Long> counts = new HashMap<>();
    List<InTurn.Way> ways = new ArrayList<>();
    for (Route route : routes) {
      ways.add(
          () -> {
            long nanos = route.cpuNanos();
            long first = requests.get();
            double figure = workload.run(route);
            cpu.merge(route, route.cpuNanos() - nanos, Long::sum);
            counts.merge(route, requests.get() - first, Long::sum);
            return figure;
          });
    }
    report.begin();
    List<Double> medians = report.medians(plan.quick() ? 3 : 5, ways);
    for (Route route : routes) {
      long micros = cpu.getOrDefault(route, 0L) / 1_000 / counts.getOrDefault(route, 1L);
      report.figure(
          Part.GATEWAY,
          work + ", " + route.name(),
          FILES,
          medians.get(routes.indexOf(route)),
          unit,
          null,
          route.proxy() == null ? "" : micros + " µs of proxy CPU per request");
    }
    return medians;
  }

  private void ratios(String work, List<Double> medians, double target) {
    double gateway = medians.get(2);
    goal(
        work + ", gateway / nginx with HashOnRead",
        gateway / medians.get(3),
        "times",
        Goal.atLeast(target));
    goal(work + ", gateway / nginx", gateway / medians.get(1), "times", null);
  }

  private void goal(String work, double value, String unit, @Nullable Goal goal) {
    report.figure(Part.GATEWAY, work, FILES, value, unit, goal, "");
  }

  private double rate(Route route, int seconds) throws Exception {
    long first = requests.get();
    long start = System.nanoTime();
    Callable<Boolean> client =
        () -> {
          try (RawHttp http = new RawHttp(route.port())) {
            while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds)) {
              read(http, route, small, SMALL_BYTES);
            }
          }
          return true;
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS)) {
      for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(CONNECTIONS, client))) {
        done.get();
      }
    }
    return (requests.get() - first) * 1e9 / (System.nanoTime() - start);
  }

  private double latency(Route route) throws IOException {
    long[] nanos = new long[500];
    try (RawHttp http = new RawHttp(route.port())) {
      for (int i = 0; i < nanos.length; i++) {
        nanos[i] = read(http, route, small, SMALL_BYTES);
      }
    }
    Arrays.sort(nanos);
    return nanos[nanos.length / 2] / 1e6;
  }

  private double throughput(Route route) throws IOException {
    try (RawHttp http = new RawHttp(route.port())) {
      return largeBytes * 1e3 / read(http, route, List.of(large), largeBytes);
    }
  }

  /// Kubo redirects requests for the host name `localhost`.
  private static byte[] request(String path) {
    return ("GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n")
        .getBytes(StandardCharsets.US_ASCII);
  }

  /// Reads the next of some files, checks its length, and returns the time in nanoseconds.
  private long read(RawHttp http, Route route, List<String> cids, long bytes) throws IOException {
    long number = requests.incrementAndGet();
    String path = "/ipfs/" + cids.get((int) (number % cids.size()));
    long[] received = {0};
    long start = System.nanoTime();
    http.out().write(request(path));
    http.out().flush();
    int status = http.answer((_, _, length) -> received[0] += length);
    if (status != 200 || received[0] != bytes) {
      throw new IOException(
          route.name() + " returned status " + status + " and " + received[0] + " bytes");
    }
    return System.nanoTime() - start;
  }
}
