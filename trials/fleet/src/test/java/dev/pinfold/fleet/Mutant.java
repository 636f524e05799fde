package dev.pinfold.fleet;

import dev.pinfold.fleet.runtime.Patch;
import java.lang.constant.ConstantDescs;
import java.util.List;

/// Reverts one fix in the loaded classes. Each mutant has a sequence in `sequences/mutants` that
/// detects it.
enum Mutant {
  /// A returned peer's replicas count before its agent has confirmed them.
  UNCONFIRMED_REPLICAS(
      Patch.assuming("pins.Confirmations", "hasConfirmedAll", "confirmed", 1),
      Patch.returning("pins.Confirmations", "isFresh", true),
      Patch.returning("pins.assessment.Assessment", "isHashed", true),
      Patch.returning("pins.Confirmations", "isDurable", true)),
  /// The agent confirms replicas without looking at them.
  BLIND_CONFIRMATION(Patch.returning("agent.verify.Confirmer", "isPresent", true)),
  /// The server releases a source without waiting for the sync of the new copy.
  UNSYNCED_COPY(Patch.returning("pins.Confirmations", "isDurable", true)),
  /// The remaining replicas are not hashed before an unpin.
  UNHASHED_KEEPER(Patch.returning("pins.assessment.Assessment", "isHashed", true)),
  /// A new copy is hashed again before the unpin that it justifies.
  STORED_HASH_IGNORED(Patch.returning("agent.verify.Scrubber", "suspects", true)),
  /// A damaged replica stays damaged after another pin has restored its blocks.
  DAMAGE_OUTLIVES_REPAIR(Patch.skip("agent.verify.Scrubber", "recheckDoubtful")),
  /// The agent reports a sync without running it.
  NO_SYNC(Patch.returning("content.kubo.DiskSync", "sync", true)),
  /// The latest pins are not hashed after a reboot.
  NO_CHECK_AFTER_REBOOT(Patch.returning("pins.hosts.HostState", "needsCheck", false)),
  /// An unpin is not checked again when it is handed out.
  UNCHECKED_HANDOUT(Patch.assuming("pins.work.SurplusGate", "judge", "isLeaving", 0)),
  /// The response to a stale acknowledgement bypasses the check of an unpin.
  UNPIN_IN_STALE_RESPONSE(Patch.assuming("pins.service.PeerWork", "gated", "admit", 1)),
  /// A replaced root is released before its successor's replicas are on disk.
  EARLY_REPLACEMENT(Patch.assuming("pins.assessment.Assessment", "isSafe", "isDurable", 1)),
  /// A replaced root is released before its successor's replicas are confirmed.
  UNCONFIRMED_SUCCESSOR(
      Patch.assuming("pins.assessment.Assessment", "isSafe", "has", 1),
      Patch.returning("pins.assessment.Assessment", "isHashed", true)),
  /// A replaced root is released before any peer has read all blocks of its successor.
  UNREAD_SUCCESSOR(
      Patch.returning("pins.requests.Retentions", "awaitsHash", false),
      Patch.returning("pins.assessment.Assessment", "isHashed", true),
      Patch.skip("agent.SizeMeter", "checkForDamage")),
  /// A replaced root is released although its successor was not hashed since the replacement.
  UNHASHED_SUCCESSOR(Patch.returning("pins.assessment.Assessment", "isHashed", true)),
  /// An upload's temporary pin is removed although no replica was hashed since the upload.
  UNHASHED_UPLOAD(Patch.returning("pins.assessment.Assessment", "isHashed", true)),
  /// A block that an upload has replaced on a remote daemon counts before it is on disk.
  UNSYNCED_REPLACED_BLOCK(Patch.skip("agent.verify.SyncingCoordinator", "awaitWriteback")),
  /// A draining peer is safe to remove while it is still searching for content.
  FETCH_OUTLIVES_DRAIN(Patch.returning("pins.reconcile.DrainRule", "isRunning", false)),
  /// The conversions to direct pins that were skipped after a restore are not repeated.
  HELD_CONVERSION_LOST(Patch.returning("pins.reconcile.SweepTriggers", "checkDirectPins", true)),
  /// The agent does not report a replica that it cannot measure.
  UNMEASURED_DAMAGE_IGNORED(Patch.skip("agent.SizeMeter", "checkForDamage")),
  /// Two peers on one daemon count as two replicas.
  SHARED_DAEMON(
      Patch.skip("pins.hosts.HostStates", "rival"),
      Patch.assuming("pins.hosts.HostStates", "snapshot", "add", 1)),

  /// A repair runs `repo verify --drop`, and then fetches the block.
  DROPPING_SCRUB(Patch.delegate("content.blocks.BlockReplacer", "alias", RevertedCode.class)),
  /// A repair uses an alias of which the daemon has a damaged file.
  DAMAGED_ALIAS(
      Patch.assuming("content.blocks.BlockReplacer", "alias", "check", ConstantDescs.NULL)),
  /// A block that fails under `HashOnRead` is not repaired.
  NO_REPAIR_UNDER_HASH_ON_READ(Patch.skip("content.kubo.KuboBlocks", "fetchUnreadable")),

  /// A tracked name follows an IPNS record that is older than one seen before.
  STALE_RECORD_ACCEPTED(Patch.returning("pins.names.Resolution$Mark", "isOlderThan", false)),
  /// A tracked name's last complete version ends with the request that was to replace it.
  VERSION_NOT_RETAINED(Patch.returning("pins.names.NameRecords", "needsRetention", false)),

  /// A repeated batch of egress is billed again.
  REPEATED_EGRESS(Patch.assuming("pins.egress.BatchMark", "isIn", "last", 0L)),

  /// The last reported size becomes the bill.
  LAST_SIZE_WINS(Patch.assuming("pins.rules.SizeRules", "measured", "size", 0L)),
  /// The first reported size stays, whatever the other holders report.
  FIRST_SIZE_WINS(Patch.assuming("pins.quotas.SizeDispute", "agreedSize", "isEmpty", 1)),
  /// One peer's size removes a request.
  REPORT_REMOVES_REQUEST(
      Patch.assuming("pins.quotas.SizeDisputes", "corroborate", "largestExcept", Long.MAX_VALUE)),
  /// One peer's quota failure fails all placements.
  REPORT_FAILS_OTHERS(Patch.delegate("pins.rules.PinRules", "failOverQuota", RevertedCode.class)),

  /// A retained root counts for nobody.
  FREE_RETENTION(
      Patch.delegate("pins.requests.Retention", "id", RevertedCode.class, "successor"),
      Patch.returning("pins.requests.Retentions", "transfer", false)),
  /// The first size of a pin is accepted without a check of the quota.
  UNCHECKED_SIZE(Patch.returning("pins.quotas.SizeCheck", "fits", true)),
  /// The receiving daemon stores the uploads of every storage class.
  UPLOAD_OUTSIDE_CLASS(Patch.returning("http.cluster.UploadClasses", "isOutside", false)),
  /// An upload's size does not count until a peer has reported it.
  UNCHECKED_UPLOAD(Patch.skip("pins.service.ByteQuotas", "storeSizes")),
  /// An owner can request a root that it only retains, whatever its quota.
  PERMANENT_OVERLAP(Patch.assuming("pins.quotas.ByteLimits", "balance", "bytes", 0L)),
  /// A direct request is billed for another owner's recursive pin.
  DIRECT_PAYS_FOR_DAG(Patch.returning("pins.rules.DirectRules", "hasDirect", false)),
  /// A root block is unprotected while its pin becomes direct.
  UNGUARDED_NARROWING(Patch.skip("agent.PinNarrower", "guard")),
  /// Days that a clock closed in the future do not reopen.
  DAYS_STAY_CLOSED(Patch.returning("pins.usage.LedgerClock", "isCorrectedBy", false)),
  /// A sync from before the clock was set back covers later replicas.
  FUTURE_SYNC_COUNTS(
      Patch.returning("pins.Confirmations", "isAhead", false),
      Patch.returning("pins.service.Peers", "predatesSetBack", false),
      Patch.returning("pins.assessment.Assessment", "isHashed", true)),
  /// The confirmations in a backup stay valid after a restore.
  RESTORED_CONFIRMATIONS(
      Patch.skip("pins.service.Peers", "withdrawConfirmations"),
      Patch.returning("pins.assessment.Assessment", "isHashed", true)),
  /// A waiting request is pinned after its CID was denied.
  DENIED_WHILE_WAITING(Patch.returning("pins.work.DeniedWork", "isWaiting", false)),
  /// A dry run omits a removed pin that a daemon still has.
  PURGE_OMITS_UNPINS(
      Patch.delegate(
          "http.admin.parts.DenylistResource", "printIfDenied", RevertedCode.class, "denylist")),
  /// A dry run omits an upload's temporary pin.
  PURGE_OMITS_UPLOADS(Patch.assuming("http.cluster.Uploads", "temporaryPins", "isEmpty", 1)),
  /// The allocator ignores the size of a pin.
  ASSIGNED_WITHOUT_ROOM(Patch.returning("pins.hosts.PeerSpace", "fits", true)),
  /// A replica needs room for its whole size, although the daemon has some of its blocks.
  WHOLE_SIZE_NEEDED(Patch.skip("pins.hosts.PeerSpace", "requestEstimate")),
  /// A restore also claims room for the blocks that the daemon has.
  RESTORE_CLAIMS_ALL(Patch.returning("content.kubo.KuboBlocks", "has", false)),
  /// The agent ignores the size that a root block declares.
  UNGUARDED_FETCH(Patch.assuming("agent.space.DiskBudget", "neededBytes", "of", 0L)),
  /// Every peer belongs to every storage class.
  CLASS_IGNORED(Patch.returning("pins.Topology$Pool", "contains", true)),
  /// No bytes are billed to a storage class.
  CLASS_NOT_BILLED(Patch.assuming("pins.classes.OwnerClasses", "label", "intValue", 0)),
  /// The allocator ignores tiers.
  TIER_IGNORED(Patch.returning("pins.allocation.Selection", "isInTier", true)),
  /// Repeated reads promote nothing.
  NO_PROMOTION(Patch.returning("pins.RecentReads", "isRepeatedAfter", false)),
  /// Content is demoted before its period has ended.
  NO_MINIMUM_STAY(Patch.assuming("pins.TierPolicy", "hasEnded", "compareTo", 0)),
  /// A rebalance also makes the moves that do not improve the balance.
  ENDLESS_REBALANCE(Patch.returning("pins.reconcile.Balance", "helps", true)),
  /// The return of a rack revisits no pins.
  RACK_NOT_AWAITED(Patch.skip("pins.allocation.Candidates", "missAbsent")),
  /// A draining peer is safe to remove before its replicas are copied.
  EARLY_DRAIN(Patch.skip("pins.reconcile.DrainRule", "judge")),
  /// A drain accepts no replica on another peer.
  ENDLESS_DRAIN(Patch.returning("pins.assessment.Assessment", "suffice", false)),
  /// Collections are scheduled while unpins are held.
  COLLECTION_AFTER_RESTORE(Patch.returning("pins.space.CollectionScheduler", "holdsUnpins", false)),
  /// The last replicas stay on a degraded pool.
  DEGRADED_POOL_KEPT(Patch.skip("pins.allocation.Selection", "addOneUndegraded")),
  /// A checksum error starts no scrub.
  POOL_ERRORS_IGNORED(
      Patch.returning("pins.hosts.PoolReport", "hasNewErrors", false),
      Patch.skip("pins.service.Scrubs", "repeatAfterPause")),
  /// A pin is acknowledged before the pool is synced.
  UNSYNCED_POOL(Patch.skip("agent.verify.SyncingCoordinator", "awaitSync")),
  /// The content backup does not hash the blocks of an export.
  UNVERIFIED_EXPORT(Patch.returning("content.blocks.BlockDecoder", "matches", true)),
  /// The agent does not turn to the content backup when a fetch stalls.
  NO_BACKUP_FALLBACK(Patch.skip("agent.WorkTable", "divertStalled")),
  /// Any owner gets unpinned content from the content backup.
  RESTORED_FOR_STRANGER(
      Patch.returning("contentbackup.archive.ContentArchive", "belongsToOwners", true)),
  /// A backed-up pin waits for its dead holders.
  RESTORE_AWAITS_HOLDERS(Patch.returning("contentbackup.RestorePlanner", "isGone", false)),
  /// A collection relies on the daemon's pins without checking them.
  UNCHECKED_COLLECTION(Patch.skip("agent.CollectionCheck", "check")),
  /// A collection protects only the content that is placed on its peer.
  UNPROTECTED_LAST_BLOCKS(Patch.returning("pins.space.ProtectedPins", "isAtRisk", false)),
  /// A failed write of the daemon is retried on the same peer.
  DISK_FAULT_RETRIED(Patch.returning("content.kubo.DaemonProblem", "isStorageError", false)),
  /// Each change of a peer's session counts as a restart of its agent.
  CLONE_ADMITTED(Patch.skip("pins.hosts.AgentSessions", "admit")),
  /// An outage of the store counts as silence of the peers.
  OUTAGE_BLAMES_PEERS(Patch.returning("pins.hosts.LivenessHorizon", "advance", false)),
  /// A jump of the clock counts as elapsed time.
  JUMP_UNNOTICED(Patch.returning("base.SteadyClock", "agree", true)),
  /// An empty destination becomes the content backup.
  VANISHED_BACKUP_REPLACED(Patch.returning("contentbackup.archive.Presence", "check", false));

  @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
  private final List<Patch> patches;

  Mutant(Patch... patches) {
    this.patches = List.of(patches);
  }

  List<Patch> patches() {
    return patches;
  }
}
