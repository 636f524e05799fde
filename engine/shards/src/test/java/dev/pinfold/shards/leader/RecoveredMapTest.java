package dev.pinfold.shards.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.storage.SlotHash;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Rules;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.map.Slots;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Recovers a node whose replicas stopped at different steps of a split.
class RecoveredMapTest {

  private static final Node SELF = new Node("n", "n", 9_200, "", "", 1L << 30, 8, false, false);
  private static final Event.Layout LAYOUT = new Event.Layout("", List.of(SELF.name()));
  private static final int SOURCE = 1;
  private static final int TARGET = 2;
  private static final int MIDDLE = Slots.ALL.to() / 2;
  private static final Map<Integer, Slots> SPLIT =
      Map.of(SOURCE, new Slots(0, MIDDLE), TARGET, new Slots(MIDDLE, Slots.ALL.to()));

  private final ShardMap map = new ShardMap();
  private Database directory;
  private Database source;
  private Database target;
  private long transfer;

  /// All replicas have seen the split begin.
  @BeforeEach
  void beginSplit(@TempDir Path files) {
    directory = Database.open(files.resolve("directory"));
    source = Database.open(files.resolve("source"));
    target = Database.open(files.resolve("target"));
    map.apply(MapUpdate.first("cluster", new SlotHash(1, 2, true), SELF, ""));
    apply(new Event.Founded(Shard.DIRECTORY));
    apply(new Event.Begin("", List.of(LAYOUT)));
    apply(new Event.Founded(SOURCE));
    apply(new Event.Split(SOURCE, MIDDLE, "", LAYOUT));
    apply(new Event.Founded(TARGET));
    transfer = map.transfers().getFirst().id();
    storeAssignment(source, SOURCE);
    storeAssignment(target, TARGET);
  }

  @AfterEach
  void close() {
    List.of(directory, source, target).forEach(Database::close);
  }

  @Test
  void rollsBackASplitThatIsStillCopying() {
    assertEquals(Map.of(SOURCE, Slots.ALL), recover(map.whole()));
  }

  @Test
  void completesASplitThatOnlyTheSourceHasSeenEnd() {
    MapUpdate outdated = map.whole();
    finishCopying();
    flip();
    storeAssignment(source, SOURCE);

    assertEquals(SPLIT, recover(outdated));
  }

  @Test
  void keepsASplitWhoseTargetHasAllDocuments() {
    finishCopying();
    flip();

    assertEquals(SPLIT, recover(map.whole()));
  }

  @Test
  void rejectsATargetThatOwnsSlotsWithoutTheirDocuments() {
    MapUpdate outdated = map.whole();
    flip();
    storeAssignment(source, SOURCE);

    for (MapUpdate saved : List.of(outdated, map.whole())) {
      Problem problem = assertThrows(ProblemException.class, () -> recover(saved)).problem();
      assertEquals(RecoveredMap.missing(List.of(TARGET)).problem(), problem);
    }
  }

  private void apply(Event event) {
    map.apply(Rules.amend(map, event, 0));
  }

  private void flip() {
    apply(new Event.CaughtUp(transfer));
    apply(new Event.Copied(transfer));
  }

  private void storeAssignment(Database replica, int shard) {
    LeaderContext.ownRecords(replica).put("orders", map.assignment(shard));
  }

  private void finishCopying() {
    LeaderContext.ownRecords(target)
        .put("progress", new SlotCopier.Progress(transfer, 1, 0, null, true, true));
  }

  /// Returns the slots of each shard in the recovered map.
  private Map<Integer, Slots> recover(MapUpdate saved) {
    RecoveredMap recovered = new RecoveredMap(saved);
    recovered.add(Shard.DIRECTORY, 1, directory);
    recovered.add(SOURCE, 2, source);
    recovered.add(TARGET, 3, target);
    return recovered.store(SELF, directory).shards().stream()
        .filter(shard -> shard.id() != Shard.DIRECTORY)
        .collect(Collectors.toMap(Shard::id, Shard::slots));
  }
}
