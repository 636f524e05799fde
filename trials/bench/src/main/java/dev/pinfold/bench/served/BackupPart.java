package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.OpenLoop;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Posts;
import dev.pinfold.bench.served.harness.Scrape;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.Settling;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Measures backups to a local directory. It compares the archive traffic with Litestream's scheme
/// and with full copies, and the restore time with a plain file copy.
///
/// One day of changes is 1% new pins, created one at a time, and as many reported as pinned.
record BackupPart(Plan plan, PinSets sets, Report report) {

  private static final double RESTORE_SECONDS = 60;
  private static final int CLIENTS = 64;
  private static final double RATE = 2_000;
  private static final double DAY = 86_400;

  /// Litestream writes a file a second, and merges each 30 seconds, 5 minutes and hour.
  private static final double LITESTREAM_WRITES = DAY + DAY / 30 + DAY / 300 + DAY / 3_600;

  private static final String BASE = "pinfold_backup_base_timestamp_seconds";
  private static final String BYTES = "pinfold_backup_written_bytes_total";

  void run() throws IOException, InterruptedException {
    for (int pins : plan.sizes()) {
      Path data = sets.copy(sets.imported(pins, false), "backup");
      Path archive = sets.empty("archive");
      double journal = day(data, archive, pins);
      double seconds = restore(archive, pins);
      double plain = copy(data.resolve("pins"));
      figure(
          "restore / synced copy of the files",
          pins,
          seconds / plain,
          "times",
          Report.print(plain) + " s");
      // The base backup can begin before the server is ready.
      long begun = Instant.now().getEpochSecond();
      try (ServerProcess server = start(data, archive, "1s")) {
        Scrape scrape = await(server, now -> now.value(BASE) >= begun);
        double sent = journal + scrape.value(BYTES);
        figure(
            "bytes per day / daily copy of all files",
            pins,
            sent / PinSets.bytes(data),
            "times",
            Report.print(journal / 1e6)
                + " MB of journal, "
                + Report.print(scrape.value(BYTES) / 1e6)
                + " for the next base backup");
      }
      Disk.deleteTree(data);
      Disk.deleteTree(archive);
    }
    requests();
  }

  private ServerProcess start(Path data, Path archive, String baseEvery) throws IOException {
    return ServerProcess.start(
        plan,
        data,
        "--set=backup.to=" + archive,
        "--set=backup.verify-every=0s",
        "--set=backup.base-every=" + baseEvery);
  }

  private static Scrape await(ServerProcess server, Predicate<Scrape> wanted)
      throws IOException, InterruptedException {
    for (Scrape now = server.scrape(); ; now = server.scrape()) {
      if (wanted.test(now)) {
        return now;
      }
      if (now.value("pinfold_backup_alert{alert=\"base\"}")
              + now.value("pinfold_backup_alert{alert=\"archiving\"}")
          > 0) {
        throw new IllegalStateException("the backup failed; see the server's log");
      }
      Thread.sleep(100);
    }
  }

  /// Creates the first base backup, followed by one day of changes.
  ///
  /// @return the bytes archived for those changes
  private double day(Path data, Path archive, int pins) throws IOException, InterruptedException {
    try (ServerProcess server = start(data, archive, "1d");
        SimulatedPeers _ = SimulatedPeers.idle(server)) {
      long begun = System.nanoTime();
      Scrape based = await(server, now -> now.value(BASE) > 0);
      figure(
          "first base backup",
          pins,
          (System.nanoTime() - begun) / 1e9,
          "s",
          Report.print(based.value(BYTES) / 1e6) + " MB");
      while (server.scrape().pins() < based.pins() + pins / 100) {
        post(server, RATE, Duration.ofMillis(500));
      }
      Settling.first(server, pins / 100, report);
      Thread.sleep(2_000);
      return server.scrape().value(BYTES) - based.value(BYTES);
    }
  }

  private static void post(ServerProcess server, double rate, Duration time)
      throws IOException, InterruptedException {
    // A connection that waits long for its first request is closed.
    int clients = (int) Math.min(CLIENTS, rate);
    new OpenLoop(server.clusterPort(), clients, rate, time).run(Posts.fresh(Posts.CLUSTER, ""));
  }

  private double restore(Path archive, int pins) throws IOException, InterruptedException {
    Path back = sets.empty("restored");
    long begun = System.nanoTime();
    String said =
        ServerProcess.run(plan, "restore", "--from", archive.toString(), "--json", back.toString());
    double seconds = (System.nanoTime() - begun) / 1e9;
    report.note(said.strip());
    report.figure(
        Plan.Part.BACKUP,
        "restore with a day of changes",
        pins,
        seconds,
        "s",
        Report.Goal.atMost(RESTORE_SECONDS),
        "");
    Disk.deleteTree(back);
    return seconds;
  }

  private double copy(Path database) throws IOException {
    Path copy = Files.createDirectory(sets.empty("copy"));
    long begun = System.nanoTime();
    try (Stream<Path> files = Files.list(database)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Disk.sync(Files.copy(file, copy.resolve(file.getFileName())));
      }
    }
    double seconds = (System.nanoTime() - begun) / 1e9;
    Disk.deleteTree(copy);
    return seconds;
  }

  /// Counts the requests of a server that has changes in every second.
  private void requests() throws IOException, InterruptedException {
    try (ServerProcess server = start(sets.empty("backup"), sets.empty("archive"), "1d");
        SimulatedPeers _ = SimulatedPeers.idle(server)) {
      await(server, now -> now.value(BASE) > 0);
      post(server, 10, Duration.ofSeconds(2));
      Scrape before = server.scrape();
      long begun = System.nanoTime();
      post(server, 10, Duration.ofSeconds(plan.quick() ? 32 : 96));
      double days = (System.nanoTime() - begun) / 1e9 / DAY;
      Scrape after = server.scrape();
      for (String kind : List.of("write", "list", "read", "delete")) {
        String name = "pinfold_backup_requests_total{kind=\"" + kind + "\"}";
        double daily = (after.value(name) - before.value(name)) / days;
        figure(
            "requests: " + kind,
            after.pins(),
            daily,
            "/day",
            kind.equals("write")
                ? Report.print(daily / LITESTREAM_WRITES) + " times Litestream's"
                : "");
      }
    }
  }

  private void figure(String work, long pins, double value, String unit, String note) {
    report.figure(Plan.Part.BACKUP, work, pins, value, unit, null, note);
  }
}
