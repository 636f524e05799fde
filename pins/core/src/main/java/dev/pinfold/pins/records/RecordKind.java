package dev.pinfold.pins.records;

import dev.pinfold.pins.Registry;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Declares every kind of record in the [Registry], and is the only way in which Pinfold's services
/// access one. Exports, keyspace backups and store migrations copy the kinds that are declared as
/// exported, in this order. A stored name is never changed or reused.
@SuppressWarnings("ImmutableEnumChecker") // The fields are unmodifiable.
public enum RecordKind {
  OWNERS("owners", Transfer.EXPORTED, "Owners"),
  OWNER_NUMBERS("owner-numbers", Transfer.EXPORTED, "Owners"),
  FORMER_OWNERS("former-owners", Transfer.EXPORTED, "Owners"),
  BYTE_QUOTAS("byte-quotas", Transfer.EXPORTED, "ByteLimits"),
  OWNER_CLASSES("owner-classes", Transfer.EXPORTED, "ClassRecords"),
  OWNER_GATEWAYS("owner-gateways", Transfer.EXPORTED, "OwnerGateways"),
  GATEWAY_HOSTS("gateway-hosts", Transfer.EXPORTED, "OwnerGateways"),
  EGRESS("egress", Transfer.EXPORTED, "EgressLedger"),
  CLASS_CHANGES("class-changes", Transfer.EXPORTED, "ClassChanges"),
  QUOTA_FAILURES("quota-failures", Transfer.EXPORTED, "QuotaFailures"),
  SIZE_DISPUTES("size-disputes", Transfer.EXPORTED, "SizeDispute"),

  // An export reads the tokens first, so that it contains no derived token without its creator.
  TOKENS("tokens", Transfer.EXPORTED, "Tokens"),
  TOKEN_CREATORS("token-creators", Transfer.EXPORTED, "DerivedTokens"),
  ENROLLMENTS("enrollments", Transfer.EXPORTED, "Enrollments"),
  PUBLICATIONS("publications", Transfer.EXPORTED, "Publications"),
  TRACKED_NAMES("tracked-names", Transfer.EXPORTED, "NameJson"),
  DEPARTURES("departures", Transfer.EXPORTED, "Departures"),
  FEED_ORDERS("feed-orders", Transfer.EXPORTED, "FeedCommands"),
  FEED_REFUSALS("feed-refusals", Transfer.EXPORTED, "DeadLetters"),
  JOB_ORDERS("job-orders", Transfer.EXPORTED, "Jobs"),
  JOBS("jobs", Transfer.EXPORTED, "Jobs"),
  PEERS("peers", Transfer.EXPORTED, "PeerRecord"),
  PEER_GATEWAYS("peer-gateways", Transfer.EXPORTED, "PeerGateways"),
  PEER_MODES("peer-modes", Transfer.EXPORTED, "PeerModes"),
  PEER_SCRUBS("peer-scrubs", Transfer.EXPORTED, "Scrubs"),

  /// Only peers with corrupt blocks have this record, so listing all of them is cheap.
  PEER_CORRUPT_BLOCKS("peer-corrupt-blocks", Transfer.EXPORTED, "Scrubs"),
  REMOVED_PEERS("removed-peers", Transfer.EXPORTED, "Peers"),

  // An awaited peer or a repeat turns into a sweep, so an export must read the sweeps last.
  AWAITED_PEERS("awaited-peers", Transfer.EXPORTED, "AwaitedPeers"),
  AWAITED_ROOM("awaited-room", Transfer.EXPORTED, "AwaitedPeers"),

  /// The start time of each sweep that has yet to be restarted; see `SweepQueue.beginTwice`.
  SWEEP_REPEATS("sweep-repeats", Transfer.EXPORTED, "SweepQueue"),
  SWEEPS("sweeps", Transfer.EXPORTED, "SweepRecord"),

  WEBHOOKS("webhooks", Transfer.EXPORTED, "Subscriptions"),
  WEBHOOK_LOSSES("webhook-losses", Transfer.EXPORTED, "AnnouncedLosses"),
  WEBHOOK_MESSAGES("webhook-messages", Transfer.EXPORTED, "Segments"),
  WEBHOOK_QUEUES("webhook-queues", Transfer.EXPORTED, "MessageQueue"),
  WEBHOOK_STATE("webhook-state", Transfer.EXPORTED, "EventCollector", "Subscriptions"),

  /// Single records, each with a fixed id or prefix and its own format.
  SERVER(
      "server",
      Transfer.EXPORTED,
      "AccessCounts",
      "CollectionGate",
      "ConfirmedClock",
      "GarbageCollections",
      "Identity",
      "JoinGracePeriod",
      "LedgerRecords",
      "Rebalance",
      "PendingDocuments",
      "PinImport",
      "PolicyWatch",
      "RestoreMark",
      "SearchIndex",
      "SettingsWatch",
      "StateImport",
      "StoredBaselines",
      "Tokens",
      "Uploads"),

  // These kinds grow, so a migration copies most of their records before it pauses writes.
  AUDIT("audit", Transfer.EXPORTED, "AuditLog"),
  USAGE("usage", Transfer.EXPORTED, "EgressLedger", "LedgerRecords"),
  PIN_ACCESS("pin-access", Transfer.EXPORTED, "AccessCounts"),

  CONTENT_ARCHIVE(
      "content-archive",
      Transfer.omitted(
          "The new store reads the content backup again, and restarts its retention periods."),
      "ArchiveState",
      "MaintenanceLease",
      "Orphans"),
  CONTENT_INDEX(
      "content-index",
      Transfer.omitted("It is rebuilt from the manifests of the content backup."),
      "IndexRecord"),
  CONTENT_MANIFESTS(
      "content-manifests",
      Transfer.omitted("They are read again from the content backup."),
      "ContentIndex"),
  CONTENT_PACKS(
      "content-packs",
      Transfer.omitted("They are listed again from the content backup."),
      "ContentIndex"),
  CONTENT_EXPORTS(
      "content-exports",
      Transfer.omitted("Agents register again, and an unfinished export is repeated."),
      "ExportSlots"),
  CONTENT_PLANNER(
      "content-planner",
      Transfer.omitted("It is a lease and a position in the change feed of this particular store."),
      "PlannerLease"),
  DAEMON_LINKS(
      "daemon-links",
      Transfer.omitted("Each heartbeat reports the connections again."),
      "DaemonMesh"),
  FEED_LEASES(
      "feed-leases", Transfer.omitted("A server of the new store acquires the lease."), "Lease"),
  WEBHOOK_LEASE(
      "webhook-lease", Transfer.omitted("A server of the new store acquires the lease."), "Lease"),
  RECONCILER_LEASE(
      "reconciler-lease",
      Transfer.omitted("A server of the new store acquires the lease."),
      "ReconcilerLease"),
  LOST(
      "lost",
      Transfer.omitted("Without the mark, the sweep for a lost peer is repeated."),
      "SweepTriggers"),

  /// Marks that the pins follow the rules of this version.
  RULES(
      "rules",
      Transfer.omitted("Without the mark, the sweep for the current rules is repeated."),
      "SweepTriggers"),

  /// The last confirmation of each peer for which a sweep was started.
  SWEPT_CONFIRMATIONS(
      "swept-confirmations",
      Transfer.omitted("Without the mark, the sweep after a confirmation is repeated."),
      "SweepTriggers"),
  MOVES(
      "moves",
      Transfer.omitted("It records the role of this particular store in a migration."),
      "Move"),
  OTHER_PINS(
      "other-pins",
      Transfer.omitted("It lasts only while a client waits for the agent's result."),
      "OtherPinRequests"),
  PEER_CHECKS(
      "peer-checks",
      Transfer.omitted(
          "It lasts until the next heartbeat, and a waiting unpin repeats its request."),
      "PinChecks"),
  PEER_SESSIONS(
      "peer-sessions",
      Transfer.omitted("The next heartbeats of two agents reveal them again."),
      "AgentSessions"),
  PEER_ESTIMATES(
      "peer-estimates",
      Transfer.omitted("The next visit of a pin that lacks room repeats the question."),
      "SpaceEstimates"),
  FLEET_SPACE(
      "fleet-space",
      Transfer.omitted("The new store has exact counters, and starts its own forecast and lease."),
      "CollectionScheduler",
      "GrowthHistory",
      "Recounts"),
  PEER_COLLECTIONS(
      "peer-collections",
      Transfer.omitted("Without the record, a peer above the watermark collects once more."),
      "CollectionScheduler"),
  PEER_RECOUNTS(
      "peer-recounts",
      Transfer.omitted("It corrects the counters of this particular store."),
      "Recounts"),
  PIN_ACCESS_CLEANUP(
      "pin-access-cleanup",
      Transfer.omitted("It is a position in the change feed of this particular store."),
      "AccessCounts"),
  TIER_DUE("tier-due", Transfer.omitted("One scan of the pins rebuilds the index."), "DueIndex"),
  TIER_PROGRESS(
      "tier-progress",
      Transfer.omitted(
          "It has positions in the change feed and the index of this particular store."),
      "DueIndex",
      "TierSchedule"),
  TRACKED_NAME_COUNT(
      "tracked-name-count",
      Transfer.omitted("The next scan of the tracked names counts them again."),
      "NameRecords"),
  TRACKED_NAME_WAKEUPS(
      "tracked-name-wakeups",
      Transfer.omitted("A server of the new store reads all tracked names."),
      "NameScheduler"),
  UPLOADS(
      "uploads",
      Transfer.omitted("The received bytes are not in the store, and clients upload them again."),
      "UploadRecord"),
  UPLOAD_RESERVATIONS(
      "upload-reservations",
      Transfer.omitted("The uploads that it belongs to are not copied."),
      "UploadReservations"),
  UPLOAD_URLS(
      "upload-urls",
      Transfer.omitted("A copy could revive a URL that has been used."),
      "UploadUrls"),
  ROSTERS("rosters", Transfer.omitted("Running servers register again within seconds."), "Roster"),
  SELFTEST("selftest", Transfer.omitted("Only the CQL self-test reads it."), "Scenarios"),
  SESSIONS(
      "sessions",
      Transfer.omitted("Users sign in again, so that a copy cannot revive an ended session."),
      "Sessions");

  /// Whether a kind is exported. Omitting one requires a reason.
  private record Transfer(@Nullable String omission) {
    static final Transfer EXPORTED = new Transfer(null);

    static Transfer omitted(String reason) {
      return new Transfer(reason);
    }
  }

  private final String storedName;
  private final Transfer transfer;
  private final List<String> codecs;

  RecordKind(String storedName, Transfer transfer, String... codecs) {
    this.storedName = storedName;
    this.transfer = transfer;
    this.codecs = List.of(codecs);
  }

  public String storedName() {
    return storedName;
  }

  /// Returns whether exports, keyspace backups and migrations copy the records.
  public boolean isExported() {
    return transfer.omission() == null;
  }

  /// Returns why the records need not be copied, or null if they are exported.
  public @Nullable String omission() {
    return transfer.omission();
  }

  /// Returns the simple names of the classes that define the JSON of the records. They are names
  /// because the classes are in higher layers.
  public List<String> codecs() {
    return codecs;
  }

  /// See [Registry#get].
  public byte @Nullable [] get(Registry registry, String id) {
    return registry.get(storedName, id);
  }

  /// See [Registry#put].
  public void put(Registry registry, String id, byte[] json) {
    registry.put(storedName, id, json);
  }

  /// See [Registry#update].
  public byte @Nullable [] update(
      Registry registry, String id, UnaryOperator<byte @Nullable []> change) {
    return registry.update(storedName, id, change);
  }

  /// See [Registry#remove].
  public boolean remove(Registry registry, String id) {
    return registry.remove(storedName, id);
  }

  /// See [Registry#list].
  public SortedMap<String, byte[]> list(Registry registry, String after, int max) {
    return registry.list(storedName, after, max);
  }

  /// See [Registry#forEach].
  public void forEach(Registry registry, BiConsumer<String, byte[]> each) {
    registry.forEach(storedName, each);
  }
}
