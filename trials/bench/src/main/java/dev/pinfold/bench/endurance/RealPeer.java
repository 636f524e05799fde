package dev.pinfold.bench.endurance;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.bench.endurance.Account.Holding;
import dev.pinfold.bench.endurance.Account.Time;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.LocalContent;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// A Kubo daemon with a real agent that scrubs continuously, and an owner who pins its blocks.
///
/// One thread calls [#step].
final class RealPeer implements AutoCloseable {

  static final String PEER = "kubo";
  private static final int BLOCKS = 1_000;

  private final Kubo kubo;
  private final Process agent;
  private final Client admin;
  private final Account account = new Account("kubo-owner", "", false);
  private final Map<String, Long> sizes = new HashMap<>();
  private final Deque<String> unpinned;
  private final SplittableRandom random = new SplittableRandom(1);

  RealPeer(Plan plan, List<ServerProcess> servers, Path scratch)
      throws IOException, InterruptedException {
    this.kubo = Kubo.start();
    this.admin = Client.admin(servers);
    this.unpinned = new ArrayDeque<>(new LocalContent(kubo, scratch).add(BLOCKS));
    for (String cid : unpinned) {
      sizes.put(cid, blockSize(cid));
    }
    this.agent = ServerProcess.startAgent(plan, servers, kubo.api(), PEER, "--scrub=60");
    admin.call("POST", "/v1/owners", "{\"name\":\"" + account.name() + "\"}");
    byte[] status = RawHttp.request("GET", "/v1/peers/" + PEER, "", "");
    Await.until("the agent", () -> admin.send(status).body().contains(kubo.id()));
    // Otherwise the first pass starts after an hour.
    admin.call("POST", "/v1/peers/" + PEER + "/scrub", "");
  }

  private long blockSize(String cid) throws IOException {
    String stat =
        RawHttp.ask(kubo.api().getPort(), "POST", "/api/v0/block/stat?arg=" + cid, "", "")
            .orThrow();
    return Client.JSON.readTree(stat).path("Size").asLong();
  }

  Account account() {
    return account;
  }

  /// Pins one block, or unpins one if half of them are pinned.
  void step() throws IOException, InterruptedException {
    String pins = "/v1/owners/" + account.name() + "/pins/";
    if (unpinned.size() > BLOCKS / 2) {
      String cid = unpinned.remove();
      long sent = System.currentTimeMillis();
      admin.call(
          "PUT",
          pins + cid,
          "{\"name\":\"block\",\"replication_max\":1,\"user_allocations\":[\"" + PEER + "\"]}");
      long bytes = Objects.requireNonNull(sizes.get(cid));
      account.add(new Holding(cid, cid, "block", bytes, Time.since(sent)));
    } else {
      Holding old = Objects.requireNonNull(account.take(random));
      account.bill(old.created(), Workload.delete(admin, pins + old.cid(), ""));
      unpinned.add(old.cid());
    }
  }

  /// Returns the number of CIDs that are pinned either on the daemon or in the record, not in both.
  long differences() throws IOException {
    Set<String> recorded =
        account.holdings().stream().map(Holding::cid).collect(Collectors.toSet());
    Set<String> pinned = new HashSet<>(kubo.pins());
    return recorded.stream().filter(cid -> !pinned.contains(cid)).count()
        + pinned.stream().filter(cid -> !recorded.contains(cid)).count();
  }

  /// Returns the state of the scrub.
  JsonNode scrub() throws IOException, InterruptedException {
    return admin.get("/v1/peers/" + PEER + "/scrub");
  }

  @Override
  public void close() throws IOException {
    try (kubo;
        admin) {
      agent.destroyForcibly().onExit().join();
    }
  }
}
