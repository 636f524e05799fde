package dev.pinfold.bench.cql;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.backup.Export;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.cql.session.Cql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.DoubleSummaryStatistics;
import java.util.Objects;
import java.util.stream.DoubleStream;

/// Times the full backup of one server, and counts the pins that each of several machines restores.
record RestorePart(Plan plan, BenchRing ring, Report report) {
  private static final String TARGET = "restored";

  void run() throws Exception {
    Path archive =
        Objects.requireNonNullElse(plan.data(), ring.directory()).resolve("backup-" + plan.pins());
    KeyspaceServers servers = new KeyspaceServers(ring, "backed_up", archive);
    Export export;
    try (servers) {
      export = Files.exists(archive) ? servers.awaitBackup() : backUp(servers);
    }
    Instant to = export.ended().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
    report.note("restoring in shares: " + plan.servers());
    try (Cql cql = ring.open(TARGET, 1)) {
      servers.inShares(plan.servers(), TARGET, "restore", "--from=" + archive, "--to=" + to);
      DoubleSummaryStatistics pins = DoubleStream.of(restoredPins(cql)).summaryStatistics();
      if (pins.getSum() != plan.pins()) {
        throw new IllegalStateException("the restore has " + pins.getSum() + " pins");
      }
      report.figure(
          Plan.Part.RESTORE,
          "busiest share of a restore, times N",
          plan.pins(),
          plan.servers() * pins.getMax() / pins.getSum(),
          "",
          Goal.atMost(1.5),
          "machines: " + plan.servers());
    }
  }

  private Export backUp(KeyspaceServers servers) throws Exception {
    report.note("loading the pins");
    servers.load(plan.pins());
    servers.add();
    report.note("waiting for the full backup");
    Export export = servers.awaitBackup();
    double seconds = Duration.between(export.began(), export.ended()).toMillis() / 1e3;
    String what = "full backup beside the first scans";
    report.figure(
        Plan.Part.RESTORE, what, plan.pins(), plan.pins() / seconds, "/s", null, "servers: 1");
    return export;
  }

  private double[] restoredPins(Cql cql) {
    double[] pins = new double[plan.servers()];
    for (Row row : cql.rows(cql.prepare("SELECT stat, value FROM partition_stats").bind())) {
      String[] stat = Objects.requireNonNull(row.getString("stat")).split("/load-", -1);
      if (stat[0].equals("pins") && stat.length > 1) {
        pins[Integer.parseInt(stat[1])] += (double) row.getLong("value");
      }
    }
    return pins;
  }
}
