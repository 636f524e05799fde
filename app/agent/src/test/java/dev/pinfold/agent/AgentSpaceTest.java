package dev.pinfold.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.agent.protocol.GarbageCollection;
import dev.pinfold.agent.protocol.GarbageCollection.State;
import dev.pinfold.agent.protocol.Placement.Status;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The daemon has a `StorageMax` of 10 MB, and fetches from a second one.
@Tag("daemons")
class AgentSpaceTest extends AgentFixture {
  private static final int MB = 1_000_000;

  private final Random random = new Random(1);
  private Kubo source;

  @BeforeAll
  void startSource() throws IOException {
    kubo.run("config", "Datastore.StorageMax", "10MB");
    source = Kubo.start();
    kubo.connect(source);
  }

  @AfterAll
  void stopSource() throws IOException {
    if (source != null) {
      source.close();
    }
  }

  @BeforeEach
  void emptyDisk() {
    daemon.repoGc(_ -> {});
  }

  private byte[] content(int megabytes) {
    byte[] bytes = new byte[megabytes * MB];
    random.nextBytes(bytes);
    return bytes;
  }

  private void awaitCollection(State state) {
    Await.until(
        "the collection is " + state,
        () -> {
          GarbageCollection gc = server.heartbeat().collection();
          return gc != null && gc.state() == state;
        });
  }

  @Test
  void oversizedPinFailsBeforeItsBlocksAreFetched() throws IOException {
    String cid = want(source.add(content(12)));
    agent();
    await(cid, Status.FAILED);
    assertTrue(String.valueOf(server.last(cid).error()).contains("the content is too large"));
    assertTrue(daemon.repoStat().repoBytes() < MB);
  }

  @Test
  void repeatedBlocksCountOnce() throws IOException {
    String cid = want(source.add(new byte[60 * MB]));
    agent();
    await(cid, Status.PINNED);
  }

  @Test
  void storedBlocksNeedNoSpace() throws IOException {
    byte[] second = content(8);
    agent();
    await(want(source.add(Arrays.copyOf(second, 7 * MB))), Status.PINNED);
    await(want(source.add(second)), Status.PINNED);
  }

  @Test
  void concurrentFetchesShareTheFreeSpace() throws IOException {
    List<String> cids = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      cids.add(want(source.add(content(4))));
    }
    agent();
    Await.until(
        "all have ended",
        () ->
            cids.stream()
                .map(server::status)
                .allMatch(Set.of(Status.PINNED, Status.FAILED)::contains));
    assertEquals(2, pins().size());
    assertTrue(daemon.repoStat().repoBytes() < 9 * MB);
  }

  @Test
  void falseSizeOfAStalledPinDoesNotFailOthers() throws IOException {
    String node =
        "{\"Links\":[{\"Hash\":{\"/\":\"%s\"},\"Tsize\":9000000}]}"
            .formatted(source.add(content(1), "--only-hash"));
    String stalled =
        want(
            new String(kubo.pipe(node.getBytes(UTF_8), "dag", "put", "--store-codec=dag-pb"), UTF_8)
                .strip());
    agent();
    await(stalled, Status.PINNING);
    await(want(source.add(content(4))), Status.PINNED);
  }

  @Test
  void fetchWithoutADeclaredSizeStopsAtTheReserveAndDoesNotRefillTheDisk() throws IOException {
    String cid = want(parentOf(source.add(content(11)), absent()));
    agent();
    await(cid, Status.FAILED);
    assertTrue(String.valueOf(server.last(cid).error()).startsWith("not enough disk space"));
    server.collect("gc-1");
    awaitCollection(State.DONE);
    server.want(WorkItem.pin(provide(cid), 2));
    Await.until(
        "the retry has failed",
        () -> server.last(cid).epoch() == 2 && server.status(cid) == Status.FAILED);
    assertTrue(daemon.repoStat().repoBytes() < MB);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void scheduledCollectionWaitsForATransferAndCanBeWithdrawn(boolean withdrawn) throws IOException {
    String garbage = local();
    String leaf = absent();
    String root = want(parentOf(leaf));
    agent();
    Await.until("the transfer runs", () -> proxy.added().contains(root));
    server.collect("auto-1");
    awaitCollection(State.RUNNING);
    await(want(local()), Status.PINNED);
    if (withdrawn) {
      server.collect(null);
    }
    provide(leaf);
    await(root, Status.PINNED);
    awaitCollection(withdrawn ? State.FAILED : State.DONE);
    assertEquals(withdrawn, kubo.hasBlock(garbage));
    await(want(source.add(content(1))), Status.PINNED);
  }
}
