package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Compares a resumable upload to a server with a 256 MB heap with `ipfs add` on the same daemon.
/// The upload is timed from its first byte to the response, which follows the pin request.
final class UploadPart {

  private static final Poll POLL = Poll.every(100, Duration.ofMinutes(5));

  private final Kubo kubo;
  private final HttpClient client;
  private final ServerProcess server;
  private final Path file;
  private final SplittableRandom random = new SplittableRandom(1);

  /// The durations of one round, in seconds.
  private record Round(double ipfsAdd, double upload) {}

  private UploadPart(Kubo kubo, HttpClient client, ServerProcess server, Path file) {
    this.kubo = kubo;
    this.client = client;
    this.server = server;
    this.file = file;
  }

  static void run(Plan plan, PinSets sets, Report report) throws Exception {
    Path data = Files.createDirectories(sets.empty("upload"));
    Path file = plan.directory().resolve("upload.bin");
    int mebibytes = plan.uploadMebibytes();
    try (Kubo kubo = Kubo.start();
        HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        ServerProcess server =
            ServerProcess.start(
                plan.withJvmOption("-Xmx256m"),
                data,
                "--ipfs=" + kubo.api(),
                "--set=ipfs.add-api=" + kubo.api(),
                "--set=replication.min=1",
                "--set=replication.max=1")) {
      UploadPart part = new UploadPart(kubo, client, server, file);
      POLL.until("the peer has joined", () -> part.get("/v1/peers").contains(kubo.id()));
      part.round(Math.ceilDiv(mebibytes, 8));
      report.begin();
      List<Round> rounds = new ArrayList<>();
      for (int i = 0; i < (plan.quick() ? 1 : 3); i++) {
        rounds.add(part.round(mebibytes));
      }
      double megabytes = mebibytes * 1.048576;
      double baseline = InTurn.median(rounds, Round::ipfsAdd);
      double upload = InTurn.median(rounds, Round::upload);
      String size = mebibytes + " MiB, ";
      figure(report, size + "ipfs add", megabytes / baseline, "MB/s", null);
      figure(report, size + "upload", megabytes / upload, "MB/s", null);
      figure(report, size + "upload / ipfs add", baseline / upload, "times", Goal.atLeast(0.65));
      figure(
          report,
          "peak resident memory of server and agent",
          server.memoryBytes("VmHWM") / 1e6,
          "MB",
          null);
    } finally {
      Files.deleteIfExists(file);
    }
    Disk.deleteTree(data);
  }

  private static void figure(
      Report report, String work, double value, String unit, @Nullable Goal goal) {
    report.figure(Part.UPLOAD, work, 1, value, unit, goal, "");
  }

  /// Stores the same new content in both ways. The daemon lacks it before each.
  private Round round(int mebibytes) throws Exception {
    byte[] block = new byte[1 << 20];
    try (OutputStream out = Files.newOutputStream(file)) {
      for (int i = 0; i < mebibytes; i++) {
        random.nextBytes(block);
        out.write(block);
      }
    }
    long length = Files.size(file);
    URI uploads = admin("/v1/uploads");
    URI upload =
        uploads.resolve(
            header(
                tus(uploads, "POST", "Upload-Length", length, BodyPublishers.noBody()),
                "Location"));
    Disk.sync(file);

    long start = System.nanoTime();
    String cid =
        header(
            tus(upload, "PATCH", "Upload-Offset", 0, BodyPublishers.ofFile(file)), "Pinfold-Cid");
    double seconds = secondsSince(start);
    POLL.until("the upload is pinned", () -> get("/v1/pins/" + cid).contains("\"pinned\""));
    send(HttpRequest.newBuilder(admin("/v1/owners/cluster/pins/" + cid)).DELETE());
    POLL.until("the upload is unpinned", () -> !kubo.isPinned(cid));
    collect(cid);

    start = System.nanoTime();
    String added = ipfs("add", "-Q", "--cid-version=1", "--chunker=size-262144", file.toString());
    double ipfsAdd = secondsSince(start);
    if (!added.equals(cid)) {
      throw new IllegalStateException("the upload returned " + cid + ", and ipfs add " + added);
    }
    ipfs("pin", "rm", cid);
    collect(cid);
    return new Round(ipfsAdd, seconds);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private void collect(String cid) throws Exception {
    ipfs("repo", "gc", "--silent");
    if (kubo.hasBlock(cid)) {
      throw new IllegalStateException("the garbage collection has left " + cid);
    }
  }

  private String ipfs(String... arguments) throws Exception {
    return ContentBackupPart.finish(ContentBackupPart.ipfs(kubo, arguments));
  }

  private URI admin(String path) {
    return URI.create("http://127.0.0.1:" + server.adminPort() + path);
  }

  private String get(String path) throws Exception {
    return send(HttpRequest.newBuilder(admin(path))).body();
  }

  private HttpResponse<String> tus(
      URI uri, String method, String header, long value, BodyPublisher body) throws Exception {
    return send(
        HttpRequest.newBuilder(uri)
            .method(method, body)
            .header("Tus-Resumable", "1.0.0")
            .header("Content-Type", "application/offset+octet-stream")
            .header(header, Long.toString(value)));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> response =
        client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException(response + ": " + response.body());
    }
    return response;
  }

  private static String header(HttpResponse<String> response, String name) {
    return response.headers().firstValue(name).orElseThrow();
  }
}
