package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// A server with scheduled garbage collection, three small hosts, and a client with its own record
/// of the content that was reported as pinned.
final class MixedFleet {
  /// The start of every version. It fills more than half of a disk.
  private static final String SHARED = text("shared", 7 << 20);

  private static final int FILE_BYTES = 100_000;
  private static final String EXPIRY = "2160h";

  final List<SmallHost> hosts = new ArrayList<>();

  /// The content of each CID that was reported as pinned, and has not been unpinned.
  final Map<String, String> wanted = new LinkedHashMap<>();

  final int factor;
  final Path directory;
  private final Set<String> removed = new HashSet<>();
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  ServerProcess server;

  /// The client's own daemon, which provides content only until it is reported as pinned.
  private IpfsHost origin;

  private int files;

  MixedFleet(Path directory, int factor) {
    this.directory = directory;
    this.factor = factor;
  }

  /// Returns text in which no chunk repeats.
  static String text(String label, int length) {
    StringBuilder text = new StringBuilder();
    while (text.length() < length) {
      text.append(label).append(' ').append(text.length()).append(' ');
    }
    return text.substring(0, length);
  }

  void start() throws Exception {
    origin = IpfsHost.start("mix-origin");
    resources.push(origin);
    for (int i = 1; i <= 3; i++) {
      SmallHost host = new SmallHost("mix-host-" + i, directory);
      resources.push(host::close);
      hosts.add(host);
    }
    List<String> options =
        new ArrayList<>(
            List.of(
                "--set=heartbeat=3s",
                "--set=gc.watermark=80",
                "--set=replication.min=" + factor,
                "--set=replication.max=" + factor,
                "--set=ipfs.add-api=" + hosts.getFirst().daemon().api(),
                "--set=denylist.files=[" + Files.createFile(denylist()) + "]"));
    if (hasBackup()) {
      options.add("--set=backup.to=" + directory.resolve("archive"));
      options.add("--set=backup.content.to=" + Files.createDirectories(backup()));
    }
    setClockAhead(0);
    server =
        ServerProcess.start(
            "mix-server",
            directory.resolve("data"),
            adjustableClock(),
            Stream.generate(() -> "127.0.0.1:" + Ports.free()).limit(3).toList(),
            options);
    resources.push(server);
    for (SmallHost host : hosts) {
      host.join(server);
    }
  }

  /// A backup would hide the loss of a last replica, so the fleet with one replica has none.
  boolean hasBackup() {
    return factor > 1;
  }

  Path backup() {
    return directory.resolve("share/content");
  }

  Path denylist() {
    return directory.resolve("local.deny");
  }

  private List<String> adjustableClock() throws Exception {
    // The program would run the server as its child, so only its library is used.
    String library =
        Programs.run(new ProcessBuilder("faketime", "-m", "-f", "+0", "printenv", "LD_PRELOAD"))
            .orFail()
            .output();
    return List.of(
        "env",
        "LD_PRELOAD=" + library.strip(),
        "FAKETIME_TIMESTAMP_FILE=" + directory.resolve("clock"),
        "FAKETIME_CACHE_DURATION=1",
        "FAKETIME_DONT_FAKE_MONOTONIC=1",
        "FAKETIME_FORCE_MONOTONIC_FIX=0");
  }

  void setClockAhead(int days) throws Exception {
    Path next = Files.writeString(directory.resolve("clock.new"), "+" + days + "d\n");
    Files.move(next, directory.resolve("clock"), ATOMIC_MOVE);
  }

  String newFile() {
    return text("file " + ++files, FILE_BYTES);
  }

  String newVersion() {
    return SHARED + newFile();
  }

  /// Pins content from the client's daemon, and deletes it there once it is reported as pinned.
  String pin(String content) throws Exception {
    return pin(content, "");
  }

  /// Like [#pin(String)], on a preferred peer.
  String pin(String content, String peer) throws Exception {
    String cid = origin.add(content.getBytes(UTF_8));
    for (SmallHost host : hosts) {
      connectToOrigin(host);
    }
    accept("the pin", "/pins/" + cid + "?expire-in=" + EXPIRY + "&user-allocations=" + peer, "");
    awaitPinned(cid, content);
    Http.at(origin.daemon().api()).post("/api/v0/repo/gc").expect(200);
    return cid;
  }

  void connectToOrigin(SmallHost host) throws Exception {
    host.rpc("swarm/connect?arg=" + origin.daemon().swarmAddress()).expect(200);
  }

  /// Uploads content to the first host's daemon. Returns with the response, which is a promise.
  String upload(String content) throws Exception {
    String cid = origin.cidOf(content.getBytes(UTF_8));
    accept("the upload", "/add?cid-version=1&expire-in=" + EXPIRY, IpfsHost.form(content));
    wanted.put(cid, content);
    return cid;
  }

  /// Repeats a request that is rejected while too few peers are available.
  private void accept(String what, String path, String form) throws Exception {
    Http api = form.isEmpty() ? server.cluster() : IpfsHost.formTo(server.cluster());
    Await.until(
        what + " is accepted", () -> api.send("POST", path, form), sent -> sent.status() == 200);
  }

  void awaitPinned(String cid, String content) throws Exception {
    Await.until(
        cid + " is pinned",
        () -> server.admin().get("/v1/pins/" + cid).json(),
        pin -> pin.path("status").asText().equals("pinned"));
    wanted.put(cid, content);
  }

  void unpin(String cid) throws Exception {
    noteAllocatedManualPins();
    System.out.println("unpin " + cid);
    Pinset.of(server).unpin(cid);
    forget(cid);
  }

  /// Kubo has one pin per CID, so a manual pin on an allocated host is a replica from then on.
  private void noteAllocatedManualPins() throws Exception {
    for (SmallHost host : hosts) {
      for (String cid : List.copyOf(host.manualPins)) {
        if (wanted.containsKey(cid)
            && Pinset.of(server).allocations(cid).contains(host.ipfs.id())) {
          System.out.println("the manual pin " + cid + " is now a replica on " + host.name);
          host.manualPins.remove(cid);
        }
      }
    }
  }

  void forget(String cid) {
    wanted.remove(cid);
    removed.add(cid);
  }

  Programs.Ended command(String... words) throws Exception {
    List<String> all = new ArrayList<>(List.of(words));
    all.add("--server=" + server.admin().base());
    return PinfoldCommand.run(all.toArray(String[]::new));
  }

  /// Waits for a firing alert whose name or message contains a text.
  void awaitAlert(String text) throws Exception {
    Await.until(
        "an alert mentions " + text,
        () -> server.admin().untilAnswered("GET", "/v1/alerts").json().path("alerts"),
        (JsonNode alerts) -> alerts.toString().contains(text));
  }

  /// Waits until no firing alert mentions a text.
  void awaitNoAlert(String text) throws Exception {
    Await.until(
        "no alert mentions " + text,
        () -> server.admin().get("/v1/alerts").body(),
        alerts -> !alerts.contains(text));
  }

  /// Waits until every byte of the wanted content can be read from enough daemons, and the removed
  /// content is unpinned. The requests and the manual pins must still exist.
  void verify() throws Exception {
    Await.until("the daemons have the wanted content", this::differences, List::isEmpty);
    Await.until(
        "the requests are those of the client", Pinset.of(server)::cids, wanted.keySet()::equals);
    for (SmallHost host : hosts) {
      for (String cid : host.manualPins) {
        String events = server.admin().get("/v1/pins/" + cid + "/events").body();
        assertTrue(host.ipfs.holds(cid), host.name + " has lost its manual pin: " + events);
      }
    }
    noteAllocatedManualPins();
  }

  private List<String> differences() throws Exception {
    List<String> differences = new ArrayList<>();
    Map<String, List<SmallHost>> holders = new LinkedHashMap<>();
    wanted.keySet().forEach(cid -> holders.put(cid, new ArrayList<>()));
    for (SmallHost host : hosts) {
      for (String cid : host.ipfs.held()) {
        if (removed.contains(cid) && !host.manualPins.contains(cid)) {
          differences.add(host.name + " still pins " + cid);
        } else if (holders.containsKey(cid)) {
          holders.get(cid).add(host);
        }
      }
    }
    for (Map.Entry<String, List<SmallHost>> pin : holders.entrySet()) {
      int copies = 0;
      for (SmallHost host : pin.getValue()) {
        copies += hasContent(host, pin.getKey()) ? 1 : 0;
      }
      if (copies < factor) {
        differences.add(pin.getKey() + " is readable on " + copies + " daemons");
      }
    }
    return differences;
  }

  private boolean hasContent(SmallHost host, String cid) throws Exception {
    // An error after the first bytes of a file would end the response with a trailer.
    return host.rpc("dag/stat?offline=true&progress=false&arg=" + cid).status() == 200
        && host.rpc("cat?offline=true&arg=" + cid).body().equals(wanted.get(cid));
  }

  void close() throws Exception {
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }
}
