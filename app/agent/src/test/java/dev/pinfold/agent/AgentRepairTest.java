package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.NamedOrigins;
import dev.pinfold.agent.protocol.Placement.Status;
import dev.pinfold.agent.protocol.ScrubState;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.verify.Canaries;
import dev.pinfold.agent.verify.DamageLedger;
import dev.pinfold.content.blocks.BlockReplacer;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Priority;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The agent with damaged block files.
@Tag("daemons")
final class AgentRepairTest extends AgentFixture {

  private static final Duration STALL = Duration.ofSeconds(2);
  private static final byte[] WRONG = {1, 2, 3};

  private byte[] read(String cid) {
    return daemon.blocks().read(Cid.parse(cid));
  }

  private String wantChecked(String cid) {
    server.want(
        new WorkItem(
            cid,
            WorkItem.Action.PIN,
            true,
            1,
            0,
            List.of(),
            null,
            0,
            Priority.NORMAL,
            WorkItem.UNLIMITED,
            true,
            false,
            WorkItem.Backup.NONE,
            false,
            false,
            false,
            NamedOrigins.NONE));
    return cid;
  }

  private void awaitDamaged(String cid) {
    await(cid, Status.FAILED);
    String error = server.last(cid).error();
    assertTrue(error.startsWith("the replica is damaged"), error);
  }

  @Test
  void checkedCopyIsReadOnceAndReportedOnceWithItsSize() {
    String shared = local();
    String fetched = absent();
    String root = parentOf(shared, parentOf(shared, fetched));
    List<String> reads = new CopyOnWriteArrayList<>();
    for (String command : List.of("block/get", "dag/stat")) {
      proxy.script(
          command,
          exchange -> {
            reads.add(exchange.command() + " " + exchange.args().getFirst());
            proxy.forward(exchange);
          });
    }
    idleAgent();
    wantChecked(root);
    Await.until("the block is looked up", () -> reads.contains("block/get " + fetched));
    Await.until("the fetch has started", () -> proxy.added().contains(root));
    provide(fetched);
    await(root, Status.PINNED);

    Acknowledgement report = server.last(root);
    assertTrue(report.hashed() && report.synced(), report.toString());
    assertEquals(daemon.pinSize(root, true), report.sizeBytes());
    assertEquals(1, Collections.frequency(reads, "block/get " + shared), reads.toString());
    assertFalse(reads.contains("dag/stat " + root), reads.toString());
  }

  @Test
  void corruptBlockWithoutReplacementIsKeptAndFailsEveryPinThatSharesIt() throws IOException {
    String leaf = local();
    String existing = want(parentOf(leaf));
    String unrelated = want(parentOf(local()));
    agent(LIMITS, STALL);
    awaitAllPinned();
    Path file = Files.write(kubo.blockFile(leaf), WRONG);

    awaitDamaged(wantChecked(parentOf(leaf, local())));
    awaitDamaged(existing);
    awaitDamaged(want(parentOf(leaf, local())));
    await(want(parentOf(local())), Status.PINNED);
    assertEquals(Status.PINNED, server.status(unrelated));
    assertArrayEquals(WRONG, Files.readAllBytes(file));
    assertTrue(pins().contains(existing));
  }

  @Test
  void incompleteReplicaWhoseCorruptBlockHasRecovered_isNoLongerReportedAsDamaged()
      throws IOException {
    String leaf = local();
    byte[] intact = read(leaf);
    String root = parentOf(leaf, absent());
    Path file = Files.write(kubo.blockFile(leaf), WRONG);
    agent(LIMITS, STALL);
    awaitDamaged(wantChecked(root));

    Files.write(file, intact);
    server.retry(root);
    await(root, Status.FAILED);

    Acknowledgement report = server.last(root);
    assertFalse(report.error().contains("damaged"), report.error());
    assertTrue(report.hashed());
  }

  @Test
  void adoptedPins_areHashedOnceBeforeTheNextScrub() throws IOException {
    String leaf = local();
    String intact = parentOf(leaf);
    String broken = local();
    String corrupt = parentOf(broken);
    for (String root : List.of(intact, corrupt)) {
      daemon.pinAdd(root, true, _ -> {});
      want(root);
    }
    Files.write(kubo.blockFile(broken), WRONG);
    List<String> reads = new CopyOnWriteArrayList<>();
    proxy.script(
        "block/get",
        exchange -> {
          reads.add(exchange.args().getFirst());
          proxy.forward(exchange);
        });
    Instant verified = Instant.now().plus(Duration.ofDays(1));
    server.scrubState =
        new ScrubState(false, verified, false, null, 0, 0, 0, List.of(), List.of(), List.of());
    agent(
        new AgentOptions(
            "peer-1",
            "peer-1",
            "test",
            Map.of(),
            LIMITS,
            times(STALL, Duration.ZERO),
            true,
            new AgentOptions.Scrub(Duration.ofMillis(500), 1 << 30),
            AgentOptions.Disk.DEFAULT),
        KuboTimeouts.DEFAULT.withPinStall(STALL));

    awaitDamaged(corrupt);
    Await.until(
        "the hash is reported",
        () ->
            server.drifts().stream().anyMatch(each -> each.cid().equals(intact) && each.hashed()));
    assertEquals(1, Collections.frequency(reads, leaf), reads.toString());
  }

  @Test
  void verify_directPinWhoseRecursiveFetchIsIncomplete_recordsNoDamage() {
    String root = parentOf(absent());
    daemon.pinAdd(root, false, _ -> {});
    wantChecked(root);
    agent(LIMITS, STALL);

    await(root, Status.FAILED);
    String error = server.last(root).error();
    assertTrue(error.contains("no provider"), error);
    assertFalse(error.contains("damaged"), error);
  }

  @Test
  void corruptNodeAndEmptiedLeafAreOverwrittenFromAliases() throws Exception {
    String leaf = local();
    String node = parentOf(leaf);
    byte[] leafBytes = read(leaf);
    byte[] nodeBytes = read(node);
    try (Kubo source = Kubo.start();
        KuboClient client = new KuboClient(source.api(), KuboTimeouts.DEFAULT)) {
      for (String cid : List.of(leaf, node)) {
        source.pipe(read(cid), "block", "put");
        new BlockReplacer(client.blocks()).offer(Cid.parse(cid));
      }
      source.connect(kubo);
      Path leafFile = Files.write(kubo.blockFile(leaf), new byte[0]);
      Path nodeFile = Files.write(kubo.blockFile(node), WRONG);
      String first = wantChecked(parentOf(node));
      String second = wantChecked(parentOf(node, local()));
      agent();
      awaitAllPinned();
      assertArrayEquals(leafBytes, Files.readAllBytes(leafFile));
      assertArrayEquals(nodeBytes, Files.readAllBytes(nodeFile));
      assertEquals(Set.of(first, second), pins());
    }
  }

  @Test
  void corruptBlockUnderHashOnReadIsOverwrittenFromADaemonWithoutAnAgent() throws IOException {
    hashOnRead(true);
    try (Kubo source = Kubo.start()) {
      String leaf = local();
      byte[] intact = read(leaf);
      source.pipe(intact, "block", "put");
      source.connect(kubo);
      String root = pinned(List.of(parentOf(leaf))).getFirst();
      Path file = Files.write(kubo.blockFile(leaf), WRONG);
      idleAgent();
      await(wantChecked(root), Status.PINNED);
      assertArrayEquals(intact, Files.readAllBytes(file));
    } finally {
      hashOnRead(false);
    }
  }

  private void hashOnRead(boolean enabled) throws IOException {
    kubo.run("config", "--json", "Datastore.HashOnRead", String.valueOf(enabled));
    kubo.kill();
    kubo.restart();
  }

  @Test
  void repairSkipsADamagedAliasAndOfferRewritesIt() throws Exception {
    String leaf = local();
    byte[] intact = read(leaf);
    Path leafFile = kubo.blockFile(leaf);
    Multihash hash = Cid.parse(leaf).multihash();
    Multihash alias = Multihash.of(hash.code(), Arrays.copyOf(hash.digest(), 31));
    // A file is found by its content, which only the alias may have meanwhile.
    Files.write(leafFile, WRONG);
    daemon.blocks().put(alias, intact);
    Path aliasFile = kubo.blockFile(Cid.v1(Cid.RAW, alias).toString());
    Files.write(leafFile, intact);
    BlockReplacer replacer = new BlockReplacer(daemon.blocks());
    replacer.offer(Cid.parse(leaf));
    Files.write(leafFile, new byte[0]);
    Files.write(aliasFile, new byte[0]);
    wantChecked(parentOf(leaf));
    agent();
    awaitAllPinned();
    assertArrayEquals(intact, Files.readAllBytes(leafFile));
    replacer.offer(Cid.parse(leaf));
    assertArrayEquals(intact, Files.readAllBytes(aliasFile));
  }

  @Test
  void pinThatRanDuringAnOutageIsHashed() throws Exception {
    String fetched = local();
    String last = absent();
    String root = want(parentOf(fetched, last));
    byte[] intact = read(fetched);
    Path file = kubo.blockFile(fetched);
    new BlockReplacer(daemon.blocks()).offer(Cid.parse(fetched));
    agent();
    await(root, Status.PINNING);
    kubo.kill();
    Files.write(file, new byte[0]);
    kubo.restart();
    provide(last);
    await(root, Status.PINNED);
    assertArrayEquals(intact, Files.readAllBytes(file));
  }

  @Test
  void canaryWithACorruptRootIsLost() throws IOException {
    String cid = pinned(local(1)).getFirst();
    List<String> corrupt = new ArrayList<>();
    Canaries canaries =
        new Canaries(daemon, new DamageLedger(), damage -> corrupt.add(damage.block().toString()));
    canaries.add(cid, true);
    assertFalse(canaries.isOneLost());
    Files.write(kubo.blockFile(cid), WRONG);
    assertTrue(canaries.isOneLost());
    assertEquals(List.of(cid), corrupt);
  }
}
