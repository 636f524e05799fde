package dev.pinfold.shards.map;

import dev.pinfold.base.ErrorCodes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state machine of the shard map: computes the update for each [Event].
public final class Rules {
  private Rules() {}

  /// Returns the update for an event, or null if the event changes nothing.
  ///
  /// @param now the time in milliseconds since 1970
  /// @throws ProblemException if the event is not valid for this map
  public static @Nullable MapUpdate amend(ShardMap map, Event event, long now) {
    MapUpdateBuilder draft = new MapUpdateBuilder(map, now);
    CatalogRules catalog = new CatalogRules(draft);
    TransferRules transfers = new TransferRules(draft);
    switch (event) {
      case Event.Join join -> join(draft, join.node());
      case Event.SetDraining set ->
          put(draft, draft.node(set.node()).with(set.draining(), draft.node(set.node()).lost()));
      case Event.SetLost set ->
          put(draft, draft.node(set.node()).with(draft.node(set.node()).draining(), set.lost()));
      case Event.Forget forget -> forget(draft, forget.node());
      case Event.Begin begin -> begin(draft, begin);
      case Event.Founded founded ->
          change(
              draft,
              founded.shard(),
              shard ->
                  shard.stage() == Shard.Stage.NEW
                      ? shard.at(Shard.Stage.FOUNDED).with(shard.copies())
                      : shard);
      case Event.AddCopy add -> add(draft, add);
      case Event.DropCopy drop -> change(draft, drop.shard(), shard -> drop(shard, drop.copy()));
      case Event.Joined joined ->
          change(draft, joined.shard(), shard -> joined(shard, joined.copy()));
      case Event.Left left ->
          change(
              draft,
              left.shard(),
              shard ->
                  shard.with(
                      shard.copies().stream()
                          .filter(
                              copy ->
                                  copy.number() != left.copy() || copy.role() != Copy.Role.LEAVING)
                          .toList()));
      case Event.Rehome rehome ->
          change(draft, rehome.shard(), shard -> shard.in(rehome.region()).changedAt(now));
      case Event.Split split -> transfers.split(split);
      case Event.Merge merge -> transfers.merge(merge);
      case Event.CaughtUp caught -> transfers.fence(caught.transfer());
      case Event.Copied copied -> transfers.flip(copied.transfer());
      case Event.Cleaned cleaned -> transfers.end(cleaned.transfer());
      case Event.Undo undo -> transfers.undo(undo.transfer());
      case Event.CreateCollection create -> catalog.create(create.name());
      case Event.DropCollection drop -> catalog.drop(drop.collection());
      case Event.RenameCollection rename -> catalog.rename(rename.collection(), rename.name());
      case Event.CreateIndex create -> catalog.createIndex(create.collection(), create.index());
      case Event.CompleteIndex complete ->
          catalog.completeIndex(complete.collection(), complete.index());
      case Event.DropIndex drop -> catalog.dropIndex(drop.collection(), drop.index());
    }
    return draft.update();
  }

  private static void put(MapUpdateBuilder draft, Node node) {
    if (!node.equals(draft.map.node(node.name()))) {
      draft.nodes.add(node);
    }
  }

  private static void join(MapUpdateBuilder draft, Node node) {
    Node known = draft.map.node(node.name());
    if (known != null
        && !known.address().equals(node.address())
        && !draft.map.shardsOn(node.name()).isEmpty()) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.NODE_EXISTS,
          "node "
              + node.name()
              + " already exists at "
              + known.address()
              + ": choose another name");
    }
    for (Node other : draft.map.nodes()) {
      if (other.address().equals(node.address()) && !other.name().equals(node.name())) {
        throw MapUpdateBuilder.conflict(
            ErrorCodes.PORTS_TAKEN, other.name() + " already has the address " + node.address());
      }
    }
    put(draft, node.with(known == null ? node.draining() : known.draining(), false));
  }

  private static void forget(MapUpdateBuilder draft, String node) {
    if (draft.map.node(node) != null && draft.map.shardsOn(node).isEmpty()) {
      draft.removed.nodes().add(node);
    }
  }

  private static void begin(MapUpdateBuilder draft, Event.Begin begin) {
    int count = draft.lastShard == 0 ? begin.shards().size() : 0;
    if (count > 0) {
      change(draft, Shard.DIRECTORY, directory -> directory.changedAt(draft.now));
    }
    for (int i = 0; i < count; i++) {
      draft.shards.add(
          newShard(
              draft,
              new Slots(Slots.ALL.partStart(i, count), Slots.ALL.partStart(i + 1, count)),
              begin.tier(),
              begin.shards().get(i)));
    }
  }

  static Shard newShard(MapUpdateBuilder draft, Slots slots, String tier, Event.Layout layout) {
    List<Copy> copies = new ArrayList<>();
    for (String node : layout.nodes()) {
      copies.add(draft.copyOn(node, copies.isEmpty() ? Copy.Role.VOTING : Copy.Role.JOINING, 0));
    }
    return new Shard(++draft.lastShard, slots, layout.region(), tier, Shard.Stage.NEW, copies, 0);
  }

  /// Changes a shard if it exists. A report can arrive after its shard was removed.
  private static void change(MapUpdateBuilder draft, int id, UnaryOperator<Shard> change) {
    Shard before = draft.map.shard(id);
    Shard after = before == null ? null : change.apply(before);
    if (after != null && !after.equals(before)) {
      draft.shards.add(after);
    }
  }

  private static void add(MapUpdateBuilder draft, Event.AddCopy add) {
    Shard shard = draft.shard(add.shard());
    if (shard.isMoving()
        || shard.copies().stream().anyMatch(copy -> copy.node().equals(add.node()))) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.SHARD_BUSY,
          "shard "
              + shard.id()
              + " is already moving a replica, or already has one on "
              + add.node());
    }
    RegionRules.requireInHome(draft.map, draft.map.storedSlots(shard), List.of(add.node()));
    draft.shards.add(
        shard
            .with(
                Stream.concat(
                        shard.copies().stream(),
                        Stream.of(draft.copyOn(add.node(), Copy.Role.JOINING, add.replaces())))
                    .toList())
            .changedAt(draft.now));
  }

  private static Shard drop(Shard shard, long number) {
    if (shard.copies().stream()
        .noneMatch(copy -> copy.number() != number && copy.role() == Copy.Role.VOTING)) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.LAST_COPY, "cannot remove the last replica of shard " + shard.id());
    }
    return cast(shard, number, Copy.Role.LEAVING);
  }

  private static Shard joined(Shard shard, long number) {
    for (Copy copy : shard.copies()) {
      if (copy.number() == number && copy.role() == Copy.Role.JOINING) {
        return cast(cast(shard, number, Copy.Role.VOTING), copy.replaces(), Copy.Role.LEAVING);
      }
    }
    return shard;
  }

  private static Shard cast(Shard shard, long number, Copy.Role role) {
    return shard.with(
        shard.copies().stream()
            .map(copy -> copy.number() == number ? copy.as(role) : copy)
            .toList());
  }
}
