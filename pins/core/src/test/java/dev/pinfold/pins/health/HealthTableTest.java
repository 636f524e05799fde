package dev.pinfold.pins.health;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Requirement;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.assessment.Replica;
import dev.pinfold.pins.assessment.ReplicaState;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.health.HealthTable.Row;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HealthTableTest {

  private static final List<String> PEERS =
      IntStream.range(0, 1_000).mapToObj(n -> "peer" + n).toList();

  @TempDir Path directory;

  private final Random random = new Random(1);

  private Row randomRow() {
    int n = random.nextInt(20_000);
    byte[] digest = ByteBuffer.allocate(4 + n % 125).putInt(n).array();
    ReplicaState[] states = ReplicaState.values();
    List<Replica> replicas =
        PEERS.subList(0, random.nextInt(4) == 0 ? 1_000 : random.nextInt(7)).stream()
            .map(peer ->
                new Replica(peer, states[random.nextInt(states.length)], random.nextBoolean()))
            .toList();
    return new Row(
        Cid.v1(Cid.RAW, Multihash.of(Multihash.IDENTITY, digest)),
        new Replicas(
            Replicas.Stage.REPLICATED,
            random.nextBoolean(),
            2,
            3,
            replicas,
            List.of(new Requirement("eu", 2, 3, Tier.COLD), new Requirement("", 1, -1, null)),
            true),
        PinHealth.values()[random.nextInt(PinHealth.values().length)],
        random.nextLong());
  }

  @Test
  void randomUpdatesBeyondTheHeapPagesAgreeWithAMap() {
    Map<byte[], Row> model = new TreeMap<>(Arrays::compareUnsigned);
    try (HealthTable table = new HealthTable(directory, _ -> 0)) {
      for (int i = 0; i < 20_000; i++) {
        Row row = randomRow();
        Row next = random.nextInt(5) == 0 ? null : row;
        assertEquals(model.get(row.cid().bytes()), table.get(row.cid()));
        table.update(row.cid(), _ -> next);
        model.compute(row.cid().bytes(), (_, _) -> next);
      }
      assertTrue(table.leaves() > 400);
      for (int leaf = 0; leaf < table.leaves(); leaf++) {
        table.updateLeaf(leaf, row -> row.since() % 3 == 0 ? null : row);
      }
      model.values().removeIf(row -> row.since() % 3 == 0);

      for (PinHealth health : PinHealth.values()) {
        List<Row> listed = new ArrayList<>(table.list(health, KeyRange.ALL, null, 100));
        listed.addAll(table.list(health, KeyRange.ALL, listed.getLast().cid(), model.size()));
        assertEquals(
            model.values().stream().filter(row -> row.health() == health).toList(), listed);
        assertEquals(listed.size(), table.count(health));
      }
      assertEquals(model.size(), table.countMatches(_ -> true));
      assertArrayEquals(new String[0], directory.toFile().list());
    }
  }
}
