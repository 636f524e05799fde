package dev.pinfold.bench.endurance;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.endurance.Account.Holding;
import dev.pinfold.bench.endurance.Account.PinSeconds;
import dev.pinfold.bench.endurance.Account.Time;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Compares the copies of the data with the load generator's record, after the load has ended. Each
/// comparison describes its differences, and returns the number of owners that have one.
final class Audit {

  /// The ledger rounds pin-hours to three decimals.
  private static final double ROUNDING_SECONDS = 3.6;

  private final Plan plan;
  private final Report report;
  private final List<Account> accounts;
  private final LoadedPins loaded;

  /// The requests that this run has created and not removed, by owner.
  private final Map<String, Digest> created = new HashMap<>();

  /// All requests by owner, including the loaded ones.
  private final Map<String, Digest> recorded = new HashMap<>();

  /// @param accounts all owners, starting with that of the loaded pins
  Audit(Plan plan, Report report, List<Account> accounts, LoadedPins loaded) {
    this.plan = plan;
    this.report = report;
    this.accounts = accounts;
    this.loaded = loaded;

    for (Account account : accounts) {
      for (Holding holding : account.holdings()) {
        created.merge(account.name(), Digest.of(holding.cid(), holding.name()), Digest::plus);
      }
    }
    recorded.putAll(created);
    recorded.merge(accounts.getFirst().name(), loaded.digest(), Digest::plus);
  }

  /// Compares the requests of this run as the API lists them. A request that is not `pinned` is a
  /// difference.
  int lists(List<ServerProcess> servers) throws IOException, InterruptedException {
    Map<String, Digest> found = new HashMap<>();
    try (Client admin = Client.admin(servers)) {
      for (Account account : accounts) {
        list(admin, account.name(), found);
      }
    }
    return differences(created, found);
  }

  /// Compares all pins and requests in the data directory of a stopped server.
  int store(Path data) throws IOException {
    Path directory = data.resolve("pins");
    if (Replica.isIn(directory)) {
      try (Replica replica = new Replica(directory, DatabaseOptions.DEFAULT, 0)) {
        return differences(recorded, DatabaseScan.digests(replica.reader()));
      }
    }
    try (Database database = Database.open(directory)) {
      return differences(recorded, DatabaseScan.digests(database));
    }
  }

  private void list(Client admin, String owner, Map<String, Digest> found)
      throws IOException, InterruptedException {
    String query = "/v1/pins?limit=1000&after=" + loaded.createdBy() + "&owner=" + owner;
    String cursor = "";
    while (cursor != null) {
      JsonNode page = admin.get(query + cursor);
      for (JsonNode request : page.path("pins")) {
        String status = request.path("status").asText();
        found.merge(
            status.equals("pinned") ? owner : owner + " (" + status + ")",
            Digest.of(request.path("cid").asText(), request.path("name").asText()),
            Digest::plus);
      }
      String next = page.path("next").textValue();
      cursor = next == null ? null : "&cursor=" + next;
    }
  }

  /// Compares the current requests in the Parquet files.
  int feed(Path lake, Path scratch) throws IOException, InterruptedException {
    Path table = Files.createDirectories(scratch).resolve("digests.csv");
    String sql = "SELECT owner, " + Digest.SQL + " FROM requests GROUP BY owner";
    ServerProcess.run(plan, "report", "--from=" + lake, "--sql=" + sql, "--to=" + table);
    Map<String, Digest> found = new HashMap<>();
    for (String line : Files.readAllLines(table).stream().skip(1).toList()) {
      String[] cells = line.split(",", -1);
      found.put(cells[0], new Digest(Long.parseLong(cells[1]), Long.parseLong(cells[2])));
    }
    return differences(recorded, found);
  }

  /// Restores the latest state into a new directory, serves it, and compares that store.
  int backup(Path archive, Path data) throws IOException, InterruptedException {
    ServerProcess.run(plan, "restore", "--from=" + archive, data.toString());
    int listed;
    try (ServerProcess server = ServerProcess.start(plan, data, Deployment.CLASSES);
        // Without heartbeats, the API soon shows a peer's pins as queued. The peers do no work,
        // because that would hide a pin that was wrongly restored as queued.
        SimulatedPeers _ = SimulatedPeers.idle(server);
        SimulatedPeers _ =
            SimulatedPeers.idle(server, List.of(ContentWorkload.KEPT_PEER), KuboHost.CLASS)) {
      listed = lists(List.of(server));
    }
    return Math.max(listed, store(data));
  }

  private int differences(Map<String, Digest> record, Map<String, Digest> found) {
    Set<String> owners = new TreeSet<>(record.keySet());
    owners.addAll(found.keySet());
    int differences = 0;
    for (String owner : owners) {
      Digest expected = record.getOrDefault(owner, Digest.EMPTY);
      Digest actual = found.getOrDefault(owner, Digest.EMPTY);
      if (!actual.equals(expected)) {
        differences++;
        report.note(owner + " has " + actual + ", but the record has " + expected);
      }
    }
    return differences;
  }

  /// Compares the usage ledger. Pins and bytes must be equal, and the pin-hours must be within the
  /// bounds that follow from the times of the requests and their responses.
  int bill(List<ServerProcess> servers) throws IOException, InterruptedException {
    LocalDate from =
        LocalDate.ofInstant(Instant.ofEpochSecond(loaded.billedSince().earliest()), ZoneOffset.UTC);
    int differences = 0;
    try (Client admin = Client.admin(servers)) {
      for (Account account : accounts) {
        long sent = System.currentTimeMillis();
        JsonNode usage =
            admin.get("/v1/usage?from=" + from + "&owner=" + account.name()).path("owners").path(0);
        if (!isBilledCorrectly(account, usage, Time.since(sent))) {
          differences++;
        }
      }
    }
    return differences;
  }

  private boolean isBilledCorrectly(Account account, JsonNode usage, Time now) {
    PinSeconds bounds = account.pinSeconds(now);
    if (Objects.equals(account, accounts.getFirst())) {
      bounds = bounds.plus(loaded.remaining(), loaded.billedSince(), now);
    }
    long pins = recorded.getOrDefault(account.name(), Digest.EMPTY).requests();
    long bytes = account.holdings().stream().mapToLong(Holding::bytes).sum();
    double seconds = usage.path("pin_hours").asDouble() * 3_600;
    boolean correct =
        usage.path("pins").asLong() == pins
            && usage.path("bytes").asLong() == bytes
            && seconds >= bounds.least() - ROUNDING_SECONDS
            && seconds <= bounds.most() + ROUNDING_SECONDS;
    if (!correct) {
      report.note(
          "%s is billed %s, but the record has %d pins, %d bytes and %s"
              .formatted(account.name(), usage, pins, bytes, bounds));
    }
    return correct;
  }
}
