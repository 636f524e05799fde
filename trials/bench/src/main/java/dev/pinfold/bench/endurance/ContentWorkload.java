package dev.pinfold.bench.endurance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.Sha256;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.endurance.Account.Holding;
import dev.pinfold.bench.endurance.Account.Time;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.LocalContent;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An owner who pins new files on two Kubo hosts with one replica each, reads them through the
/// gateway, and unpins some. After [#drainFirstHost], that host is destroyed as soon as the server
/// declares it safe to remove.
///
/// One thread at a time calls the methods, except for [#drainFirstHost].
final class ContentWorkload implements AutoCloseable {

  /// The peer that remains after the drain.
  static final String KEPT_PEER = "kubo-kept";

  private static final int FILES_PER_BATCH = 100;
  private static final int PIN_PERCENT = 60;

  /// A pin must be readable this long after its request.
  private static final Duration READABLE_AFTER = Duration.ofSeconds(30);

  private enum Drain {
    NOT_STARTED,
    RUNNING,
    DONE
  }

  private final Report report;
  private final Path scratch;
  private final KuboHost first;
  private final KuboHost kept;
  private final Client admin;
  private final Client gateway;
  private final Account account = new Account("kubo-owner", "", false);
  private final Deque<byte[]> unusedFiles = new ArrayDeque<>();
  private final List<String> removed = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private volatile boolean drainRequested;
  private Drain drain = Drain.NOT_STARTED;
  private long reads;
  private long wrongReads;

  ContentWorkload(Plan plan, Report report, Deployment deployment, Path scratch)
      throws IOException, InterruptedException {
    this.report = report;
    this.scratch = scratch;
    this.admin = Client.admin(deployment.servers());
    this.gateway = Client.of(deployment.gatewayPorts());
    this.first = KuboHost.start(plan, deployment.servers(), "kubo-drained");
    this.kept = KuboHost.start(plan, deployment.servers(), KEPT_PEER);
    kept.daemon().connect(first.daemon());
    admin.call(
        "POST",
        "/v1/owners",
        "{\"name\":\"%s\",\"class\":\"%s\"}".formatted(account.name(), KuboHost.CLASS));
  }

  Account account() {
    return account;
  }

  /// Makes the next [#step] start the drain.
  void drainFirstHost() {
    drainRequested = true;
  }

  /// Pins or unpins one file, reads one, and advances the drain.
  void step() throws IOException, InterruptedException {
    advanceDrain();
    Holding old = random.nextInt(100) < PIN_PERCENT ? null : account.take(random);
    if (old == null) {
      pin();
    } else {
      account.bill(old.created(), Workload.delete(admin, pinPath(old.cid()), ""));
      removed.add(old.cid());
    }
    List<Holding> live = account.holdings();
    if (!live.isEmpty()) {
      Holding chosen = live.get(random.nextInt(live.size()));
      long age = System.currentTimeMillis() / 1_000 - chosen.created().latest();
      if (age >= READABLE_AFTER.toSeconds()) {
        read(chosen.cid());
      }
    }
  }

  private void advanceDrain() throws IOException, InterruptedException {
    String mode = first.path() + "/mode";
    if (drain == Drain.NOT_STARTED && drainRequested) {
      report.note("draining " + first.daemon().pins().size() + " pins from " + first.peer());
      admin.call("PUT", mode, "{\"mode\":\"draining\"}");
      unusedFiles.clear();
      drain = Drain.RUNNING;
    } else if (drain == Drain.RUNNING && admin.get(mode).at("/drain/safe_to_remove").asBoolean()) {
      report.note("destroying " + first.peer());
      first.kill();
      Workload.delete(admin, first.path(), "");
      drain = Drain.DONE;
    }
  }

  /// Waits until the drained host is destroyed.
  void finishDrain() throws IOException, InterruptedException {
    drainFirstHost();
    Await.until(
        "the drain",
        () -> {
          advanceDrain();
          return drain == Drain.DONE;
        });
  }

  private void pin() throws IOException, InterruptedException {
    if (unusedFiles.isEmpty()) {
      Kubo receiver = (drain == Drain.NOT_STARTED ? first : kept).daemon();
      new LocalContent(receiver, scratch).add(FILES_PER_BATCH, this::newFile);
    }
    byte[] file = unusedFiles.remove();
    String cid = cidOf(file);
    // Otherwise the first host might have nothing to drain.
    String peer = (drain == Drain.NOT_STARTED ? first : kept).peer();
    long sent = System.currentTimeMillis();
    admin.call("PUT", pinPath(cid), "{\"name\":\"file\",\"user_allocations\":[\"" + peer + "\"]}");
    account.add(new Holding(cid, cid, "file", file.length, Time.since(sent)));
  }

  /// Returns text that fits into one block.
  private byte[] newFile() {
    byte[] file = (random.nextLong() + "\n").repeat(random.nextInt(1, 1_000)).getBytes(UTF_8);
    unusedFiles.add(file);
    return file;
  }

  private static String cidOf(byte[] file) {
    return Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, Sha256.of(file))).toString();
  }

  private String pinPath(String cid) {
    return "/v1/owners/" + account.name() + "/pins/" + cid;
  }

  private void read(String cid) throws IOException, InterruptedException {
    RawHttp.Answer response = get(cid);
    if (response.status() != 200 || !cidOf(response.body().getBytes(UTF_8)).equals(cid)) {
      wrongReads++;
      report.note("the gateway returned other content for " + cid + ": " + response.status());
    }
  }

  private RawHttp.Answer get(String cid) throws IOException, InterruptedException {
    reads++;
    return gateway.send(RawHttp.request("GET", "/ipfs/" + cid, "", ""));
  }

  /// Reads every file once more, and returns the number of wrong responses in the whole run. An
  /// unpinned file must not be served.
  long gatewayDifferences() throws IOException, InterruptedException {
    for (String cid : recorded()) {
      read(cid);
    }
    long served = 0;
    for (String cid : removed) {
      served += get(cid).status() == 404 ? 0 : 1;
    }
    return wrongReads + served;
  }

  long reads() {
    return reads;
  }

  /// Returns the number of CIDs that are pinned either on the remaining daemon or in the record,
  /// but not in both.
  long pinDifferences() throws IOException {
    Set<String> recorded = recorded();
    Set<String> pinned = new HashSet<>(kept.daemon().pins());
    return missing(recorded, pinned) + missing(pinned, recorded);
  }

  /// Returns the state of the remaining host's scrub.
  JsonNode scrub() throws IOException, InterruptedException {
    return admin.get(kept.path() + "/scrub");
  }

  void awaitBackup() throws IOException, InterruptedException {
    for (String cid : recorded()) {
      Await.until(
          "the content backup of " + cid,
          () ->
              admin.get("/v1/backup/content/pins/" + cid).path("state").asText().equals("stored"));
    }
  }

  /// Imports the CAR files of a stopped server's content backup into an empty daemon, and returns
  /// the number of pinned files that it lacks.
  long backupDifferences(Path backup) throws IOException {
    try (Kubo empty = Kubo.start();
        Stream<Path> files = Files.walk(backup)) {
      for (Path car : files.filter(file -> file.toString().endsWith(".car")).toList()) {
        empty.run("dag", "import", "--pin-roots=false", car.toString());
      }
      empty.run("repo", "verify");
      return missing(recorded(), empty.run("refs", "local").lines().collect(Collectors.toSet()));
    }
  }

  private Set<String> recorded() {
    return account.holdings().stream().map(Holding::cid).collect(Collectors.toSet());
  }

  private static long missing(Set<String> expected, Set<String> found) {
    return expected.stream().filter(cid -> !found.contains(cid)).count();
  }

  @Override
  public void close() throws IOException {
    try (first;
        kept;
        admin) {
      gateway.close();
    }
  }
}
