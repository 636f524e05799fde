package dev.pinfold.shards.map;

import dev.pinfold.base.ErrorCodes;

/// Applies the steps of splits and merges to the shard map.
record TransferRules(MapUpdateBuilder draft) {
  void split(Event.Split split) {
    Shard source = idle(split.shard());
    if (split.at() <= source.slots().from() || split.at() >= source.slots().to()) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.INVALID_SPLIT,
          "cannot split shard "
              + source.id()
              + " with slots "
              + source.slots()
              + ": each half needs at least one slot");
    }
    Slots given = new Slots(split.at(), source.slots().to());
    RegionRules.requireInHome(draft.map, given, split.layout().nodes());
    Shard target = Rules.newShard(draft, Slots.NONE, split.tier(), split.layout());
    draft.shards.add(target);
    begin(source, target, given);
  }

  void merge(Event.Merge merge) {
    Shard source = idle(merge.source());
    Shard target = idle(merge.target());
    if (source.slots().to() != target.slots().from()
        && target.slots().to() != source.slots().from()) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.INVALID_MERGE,
          "cannot merge shards "
              + source.id()
              + " and "
              + target.id()
              + ": their slot ranges are not adjacent");
    }
    if (draft.map.regions().lastBoundaryIn(source.slots().with(target.slots())) > 0) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.INVALID_MERGE,
          "cannot merge shards "
              + source.id()
              + " and "
              + target.id()
              + ": they are not in the same home");
    }
    RegionRules.requireInHome(
        draft.map, source.slots(), target.copies().stream().map(Copy::node).toList());
    begin(source, target, source.slots());
  }

  private Shard idle(int id) {
    Shard shard = draft.shard(id);
    if (shard.slots().isEmpty()
        || shard.stage() != Shard.Stage.READY
        || draft.map.transferOf(id) != null) {
      throw MapUpdateBuilder.conflict(
          ErrorCodes.SHARD_BUSY,
          "shard " + id + " has no slots, is not ready, or is already in a split or merge");
    }
    return shard;
  }

  private void begin(Shard source, Shard target, Slots slots) {
    draft.shards.add(source.changedAt(draft.now));
    draft.transfers.add(
        new Transfer(
            ++draft.lastNumber, source.id(), target.id(), slots, Transfer.Step.COPYING, draft.now));
  }

  void fence(long id) {
    Transfer transfer = draft.map.transfer(id);
    if (transfer != null && transfer.step() == Transfer.Step.COPYING) {
      draft.transfers.add(transfer.at(Transfer.Step.FENCED, draft.now));
    }
  }

  /// Gives the slots to the target and lifts the fence, in one map update.
  void flip(long id) {
    Transfer transfer = draft.map.transfer(id);
    if (transfer != null && transfer.step() == Transfer.Step.FENCED) {
      Shard source = draft.shard(transfer.source());
      Shard target = draft.shard(transfer.target());
      draft.shards.add(source.with(source.slots().without(transfer.slots())).changedAt(draft.now));
      draft.shards.add(target.with(target.slots().with(transfer.slots())).changedAt(draft.now));
      draft.transfers.add(transfer.at(Transfer.Step.FLIPPED, draft.now));
    }
  }

  void undo(long id) {
    Transfer transfer = draft.map.transfer(id);
    if (transfer == null || !transfer.isOpen()) {
      return;
    }
    draft.shards.add(draft.shard(transfer.source()).changedAt(draft.now));
    if (draft.shard(transfer.target()).slots().isEmpty()) {
      draft.removed.shards().add(transfer.target());
      draft.removed.transfers().add(id);
    } else {
      draft.transfers.add(transfer.at(Transfer.Step.UNDONE, draft.now));
    }
  }

  void end(long id) {
    Transfer transfer = draft.map.transfer(id);
    if (transfer != null && !transfer.isOpen()) {
      draft.removed.transfers().add(id);
      if (draft.shard(transfer.source()).slots().isEmpty()) {
        draft.removed.shards().add(transfer.source());
      }
    }
  }
}
