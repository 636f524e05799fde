package dev.pinfold.bench.served;

import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.backup.targets.S3Target;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.Disk;
import dev.pinfold.base.Sha256;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.content.car.CarFormat;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Backs content up to MinIO and restores it, through a server with a 256 MB heap and with Kubo's
/// own commands.
final class ContentBackupPart {

  private static final int PART_BYTES = 8 << 20;
  private static final int SMALL_BYTES = 4 << 10;
  private static final Poll POLL = Poll.every(50, Duration.ofMinutes(15));

  private final Report report;
  private final Kubo kubo;
  private final ServerProcess server;
  private final Target bucket;
  private final SplittableRandom random = new SplittableRandom(1);

  /// The rates of one round, in MB/s.
  private record Round(double export, double backup, double dagImport, double restore) {}

  private interface Work {
    void run() throws Exception;
  }

  private ContentBackupPart(Report report, Kubo kubo, ServerProcess server, Target bucket) {
    this.report = report;
    this.kubo = kubo;
    this.server = server;
    this.bucket = bucket;
  }

  static void run(Plan plan, PinSets sets, Report report) throws Exception {
    Path data = Files.createDirectories(sets.empty("content-backup"));
    try (SystemProcess minio = Systems.minio();
        Kubo kubo = Kubo.start()) {
      URI endpoint = URI.create("http://127.0.0.1:" + minio.port());
      Path credentials = minio.home().resolve("credentials");
      try (Target bucket =
              new S3Target(new Bucket("pins", "", endpoint, "us-east-1", null, credentials));
          ServerProcess server =
              ServerProcess.start(
                  plan.withJvmOption("-Xmx256m"),
                  data,
                  "--ipfs=" + kubo.api(),
                  "--set=replication.min=1",
                  "--set=replication.max=1",
                  "--set=backup.content.to=s3://pins/backup",
                  "--set=backup.s3.endpoint=" + endpoint,
                  "--set=backup.s3.credentials-file=" + credentials)) {
        ContentBackupPart part = new ContentBackupPart(report, kubo, server, bucket);
        POLL.until("the backup is ready", () -> part.admin("").contains("\"ready\":true"));
        part.largeFiles(plan.quick() ? 256 : 512, plan.quick() ? 1 : 3);
        part.smallPins(plan.quick() ? 1_000 : 2_000);
      }
    }
    Disk.deleteTree(data);
  }

  private void largeFiles(int mebibytes, int count) throws Exception {
    round(mebibytes / 4);
    report.begin();
    List<Round> rounds = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      rounds.add(round(mebibytes));
    }
    String file = mebibytes + " MiB file, ";
    compare(
        file,
        "backup",
        InTurn.median(rounds, Round::backup),
        "dag export",
        InTurn.median(rounds, Round::export));
    compare(
        file,
        "restore",
        InTurn.median(rounds, Round::restore),
        "dag import",
        InTurn.median(rounds, Round::dagImport));
  }

  private void compare(String file, String work, double rate, String baseline, double baseRate) {
    figure(file + baseline, baseRate, "MB/s", null);
    figure(file + work, rate, "MB/s", null);
    figure(file + work + " / " + baseline, rate / baseRate, "times", Goal.atLeast(0.8));
  }

  private Round round(int mebibytes) throws Exception {
    String cid = addFile(mebibytes);
    List<String> parts = new ArrayList<>();
    double export = rate(mebibytes, () -> parts.addAll(pipeToBucket(cid)));
    double backup = backUp(cid, mebibytes);
    double restore = restore(cid, mebibytes);
    double dagImport = rate(mebibytes, () -> pipeFromBucket(parts));
    kubo.run("pin", "rm", cid);
    collect(cid);
    bucket.delete(parts);
    return new Round(export, backup, dagImport, restore);
  }

  /// Measures from the first replica to the recorded backup, including the scheduling delay.
  private double backUp(String cid, int mebibytes) throws Exception {
    pin(cid);
    return rate(mebibytes, () -> awaitBackup(cid));
  }

  /// Measures from the request to the replica. The daemon lacks the content before and afterwards.
  private double restore(String cid, int mebibytes) throws Exception {
    unpin(cid);
    double rate = rate(mebibytes, () -> pin(cid));
    unpin(cid);
    return rate;
  }

  private void smallPins(int count) throws Exception {
    List<Cid> cids = new ArrayList<>();
    Process importer = ipfs("dag", "import", "--pin-roots=false");
    try (OutputStream out = importer.getOutputStream()) {
      out.write(CarFormat.header(List.of(Cid.parse("bafkqaaa"))));
      byte[] data = new byte[SMALL_BYTES];
      for (int i = 0; i < count; i++) {
        random.nextBytes(data);
        cids.add(Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, Sha256.of(data))));
        out.write(CarFormat.sectionStart(cids.getLast(), data.length));
        out.write(data);
      }
    }
    finish(importer);
    long before = objects();
    report.begin();
    long start = System.nanoTime();
    for (Cid cid : cids) {
      cluster("POST", cid.toString()).orThrow();
    }
    cids.forEach(cid -> awaitBackup(cid.toString()));
    figure(
        "4 KiB pins, pinned and backed up",
        count * 1e9 / (System.nanoTime() - start),
        "pins/s",
        null);
    figure(
        "4 KiB pins per object, including manifests",
        (double) count / (objects() - before),
        "pins",
        Goal.atLeast(100));
  }

  private long objects() throws IOException {
    return bucket.list("backup").keySet().stream()
        .filter(name -> name.endsWith(".car") || name.endsWith(".manifest"))
        .count();
  }

  /// Uploads one part while it reads the next, as a streaming S3 client does.
  private List<String> pipeToBucket(String cid) throws Exception {
    List<String> names = new ArrayList<>();
    Process export = ipfs("--offline", "dag", "export", cid);
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<?> upload = CompletableFuture.allOf();
      for (int read = PART_BYTES; read == PART_BYTES; ) {
        byte[] part = new byte[PART_BYTES];
        int length = export.getInputStream().readNBytes(part, 0, PART_BYTES);
        String name = "baseline/" + names.size();
        names.add(name);
        upload.get();
        upload =
            thread.submit(
                () -> {
                  bucket.put(name, part, length);
                  return true;
                });
        read = length;
      }
      upload.get();
    }
    finish(export);
    return names;
  }

  /// Downloads one part while Kubo imports the previous one.
  private void pipeFromBucket(List<String> names) throws Exception {
    Process importer = ipfs("dag", "import");
    try (OutputStream out = importer.getOutputStream();
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<?> write = CompletableFuture.allOf();
      for (String name : names) {
        byte[] part = Objects.requireNonNull(bucket.get(name));
        write.get();
        write =
            thread.submit(
                () -> {
                  out.write(part);
                  return true;
                });
      }
      write.get();
    }
    finish(importer);
  }

  private String addFile(int mebibytes) throws Exception {
    Process add = ipfs("add", "-Q", "--pin=false", "--cid-version=1");
    try (OutputStream out = add.getOutputStream()) {
      byte[] data = new byte[1 << 20];
      for (int i = 0; i < mebibytes; i++) {
        random.nextBytes(data);
        out.write(data);
      }
    }
    return finish(add);
  }

  private Process ipfs(String... arguments) throws IOException {
    return ipfs(kubo, arguments);
  }

  static Process ipfs(Kubo kubo, String... arguments) throws IOException {
    ProcessBuilder command = new ProcessBuilder(Kubo.program().toString());
    command.command().addAll(List.of(arguments));
    command.environment().put("IPFS_PATH", kubo.repository().toString());
    command.environment().put("IPFS_TELEMETRY", "off");
    return ServerProcess.track(command.redirectError(ProcessBuilder.Redirect.INHERIT).start());
  }

  static String finish(Process command) throws Exception {
    String output = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (command.waitFor() != 0) {
      throw new IOException("ipfs failed: " + output);
    }
    return output.strip();
  }

  private void pin(String cid) throws IOException {
    cluster("POST", cid).orThrow();
    POLL.until("the file is pinned", () -> cluster("GET", cid).body().contains("\"pinned\""));
  }

  private void unpin(String cid) throws Exception {
    cluster("DELETE", cid).orThrow();
    POLL.until("the file is unpinned", () -> !kubo.isPinned(cid));
    collect(cid);
  }

  private void collect(String cid) throws Exception {
    finish(ipfs("repo", "gc", "--silent"));
    if (kubo.hasBlock(cid)) {
      throw new IllegalStateException("the garbage collection has left " + cid);
    }
  }

  private void awaitBackup(String cid) {
    POLL.until(
        "the pin is backed up", () -> admin("/pins/" + cid).contains("\"state\":\"stored\""));
  }

  private RawHttp.Answer cluster(String method, String cid) throws IOException {
    return RawHttp.ask(server.clusterPort(), method, "/pins/" + cid, "", "");
  }

  private String admin(String path) throws IOException {
    return RawHttp.ask(server.adminPort(), "GET", "/v1/backup/content" + path, "", "").body();
  }

  private static double rate(long mebibytes, Work work) throws Exception {
    long start = System.nanoTime();
    work.run();
    return (mebibytes << 20) * 1e3 / (System.nanoTime() - start);
  }

  private void figure(String work, double value, String unit, @Nullable Goal goal) {
    report.figure(Part.CONTENT_BACKUP, work, 1, value, unit, goal, "");
  }
}
