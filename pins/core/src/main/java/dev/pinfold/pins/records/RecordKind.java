package dev.pinfold.pins.records;

import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Declares every kind of record in the [Registry], and is the only way in which Pinfold's services
/// access one. Exports, keyspace backups and store migrations copy the kinds that are declared as
/// exported, in this order. A stored name is never changed or reused.
@SuppressWarnings("ImmutableEnumChecker") // The fields are unmodifiable.
public enum RecordKind {
  OWNERS("owners", Transfer.EXPORTED),
  OWNER_NUMBERS("owner-numbers", Transfer.EXPORTED),
  FORMER_OWNERS("former-owners", Transfer.EXPORTED),
  BYTE_QUOTAS("byte-quotas", Transfer.EXPORTED),
  OWNER_CLASSES("owner-classes", Transfer.EXPORTED),
  OWNER_GATEWAYS("owner-gateways", Transfer.EXPORTED),
  GATEWAY_HOSTS("gateway-hosts", Transfer.EXPORTED),
  EGRESS("egress", Transfer.EXPORTED),
  CLASS_CHANGES("class-changes", Transfer.EXPORTED),
  QUOTA_FAILURES("quota-failures", Transfer.EXPORTED),
  SIZE_DISPUTES("size-disputes", Transfer.EXPORTED),

  // An export reads the tokens first, so that it contains no derived token without its creator.
  TOKENS("tokens", Transfer.EXPORTED),
  TOKEN_CREATORS("token-creators", Transfer.EXPORTED),
  ENROLLMENTS("enrollments", Transfer.EXPORTED),
  PUBLICATIONS("publications", Transfer.EXPORTED),
  TRACKED_NAMES("tracked-names", Transfer.EXPORTED),
  DEPARTURES("departures", Transfer.EXPORTED),
  FEED_ORDERS("feed-orders", Transfer.EXPORTED),
  FEED_REFUSALS("feed-refusals", Transfer.EXPORTED),
  JOB_ORDERS("job-orders", Transfer.EXPORTED),
  JOBS("jobs", Transfer.EXPORTED),
  PEERS("peers", Transfer.EXPORTED),
  PEER_GATEWAYS("peer-gateways", Transfer.EXPORTED),
  PEER_MODES("peer-modes", Transfer.EXPORTED),
  PEER_SCRUBS("peer-scrubs", Transfer.EXPORTED),

  /// Only peers with corrupt blocks have this record, so listing all of them is cheap.
  PEER_CORRUPT_BLOCKS("peer-corrupt-blocks", Transfer.EXPORTED),
  REMOVED_PEERS("removed-peers", Transfer.EXPORTED),

  // An awaited peer or a repeat turns into a sweep, so an export must read the sweeps last.
  AWAITED_PEERS("awaited-peers", Transfer.EXPORTED),
  AWAITED_ROOM("awaited-room", Transfer.EXPORTED),

  /// The start time of each sweep that has yet to be restarted; see `SweepQueue.beginTwice`.
  SWEEP_REPEATS("sweep-repeats", Transfer.EXPORTED),
  SWEEPS("sweeps", Transfer.EXPORTED),

  WEBHOOKS("webhooks", Transfer.EXPORTED),
  WEBHOOK_LOSSES("webhook-losses", Transfer.EXPORTED),
  WEBHOOK_MESSAGES("webhook-messages", Transfer.EXPORTED),
  WEBHOOK_QUEUES("webhook-queues", Transfer.EXPORTED),
  WEBHOOK_STATE("webhook-state", Transfer.EXPORTED),

  /// Single records, each with a fixed id or prefix and its own format.
  SERVER("server", Transfer.EXPORTED),

  AUDIT("audit", Transfer.EXPORTED),
  USAGE("usage", Transfer.EXPORTED),
  PIN_ACCESS("pin-access", Transfer.EXPORTED),

  CONTENT_ARCHIVE(
      "content-archive",
      Transfer.omitted(
          "The new store reads the content backup again, and restarts its retention periods.")),
  CONTENT_INDEX(
      "content-index", Transfer.omitted("It is rebuilt from the manifests of the content backup.")),
  CONTENT_MANIFESTS(
      "content-manifests", Transfer.omitted("They are read again from the content backup.")),
  CONTENT_PACKS(
      "content-packs", Transfer.omitted("They are listed again from the content backup.")),
  CONTENT_EXPORTS(
      "content-exports",
      Transfer.omitted("Agents register again, and an unfinished export is repeated.")),
  /// Only release 1.0.0 uses it.
  CONTENT_PLANNER(
      "content-planner",
      Transfer.omitted(
          "It is a lease and a position in the change feed of this particular store.")),
  DAEMON_LINKS("daemon-links", Transfer.omitted("Each heartbeat reports the connections again.")),
  FEED_LEASES("feed-leases", Transfer.omitted("A server of the new store acquires the lease.")),
  WEBHOOK_LEASE("webhook-lease", Transfer.omitted("A server of the new store acquires the lease.")),
  RECONCILER_LEASE(
      "reconciler-lease", Transfer.omitted("A server of the new store acquires the lease.")),
  SERVERS("servers", Transfer.omitted("The servers of the new store divide its ranges again.")),
  SWEEP_PARTS(
      "sweep-parts", Transfer.omitted("A sweep starts again in the ranges of the new store.")),
  TRANSFER_SHARES("transfer-shares", Transfer.omitted("They belong to running servers.")),
  HEALTH_LISTS("health-lists", Transfer.omitted("Each range's holder publishes them again.")),
  LEDGER_RANGES("ledger-ranges", Transfer.omitted("Closing a day again has no further effect.")),
  RESTORE_SHARES(
      "restore-shares", Transfer.omitted("They last only until a restore has finished.")),
  CHECK_TOTALS(
      "check-totals", Transfer.omitted("They describe the counts of this particular store.")),

  LOST("lost", Transfer.omitted("Without the mark, the sweep for a lost peer is repeated.")),

  /// Marks that the pins follow the rules of this version.
  RULES(
      "rules", Transfer.omitted("Without the mark, the sweep for the current rules is repeated.")),

  /// The last confirmation of each peer for which a sweep was started.
  SWEPT_CONFIRMATIONS(
      "swept-confirmations",
      Transfer.omitted("Without the mark, the sweep after a confirmation is repeated.")),
  MOVES("moves", Transfer.omitted("It records the role of this particular store in a migration.")),
  OTHER_PINS(
      "other-pins", Transfer.omitted("It lasts only while a client waits for the agent's result.")),
  PEER_CHECKS(
      "peer-checks",
      Transfer.omitted(
          "It lasts until the next heartbeat, and a waiting unpin repeats its request.")),
  PEER_SESSIONS(
      "peer-sessions", Transfer.omitted("The next heartbeats of two agents reveal them again.")),
  PEER_ESTIMATES(
      "peer-estimates",
      Transfer.omitted("The next visit of a pin that lacks room repeats the question.")),
  FLEET_SPACE(
      "fleet-space",
      Transfer.omitted("The new store has exact counters, and starts its own forecast and lease.")),
  PEER_COLLECTIONS(
      "peer-collections",
      Transfer.omitted("Without the record, a peer above the watermark collects once more.")),
  PEER_RECOUNTS(
      "peer-recounts", Transfer.omitted("It corrects the counters of this particular store.")),
  FEED_POSITIONS(
      "feed-positions",
      Transfer.omitted("They are positions in the change feed of this particular store.")),
  RECORD_INDEX("record-index", Transfer.omitted("One scan of the indexed records rebuilds it.")),
  /// The index of release 1.0.0, which is only deleted.
  TIER_DUE("tier-due", Transfer.omitted("One scan of the pins rebuilds the index.")),
  TIER_REMINDERS("tier-reminders", Transfer.omitted("One scan of the pins rebuilds the index.")),
  TIER_PROGRESS(
      "tier-progress", Transfer.omitted("It describes the index of this particular store.")),
  TRACKED_NAME_COUNT(
      "tracked-name-count",
      Transfer.omitted("The next scan of the tracked names counts them again.")),
  TRACKED_NAME_WAKEUPS(
      "tracked-name-wakeups",
      Transfer.omitted("A server of the new store reads all tracked names.")),
  UPLOADS(
      "uploads",
      Transfer.omitted("The received bytes are not in the store, and clients upload them again.")),
  UPLOAD_RESERVATIONS(
      "upload-reservations", Transfer.omitted("The uploads that it belongs to are not copied.")),
  QUOTA_LOCKS("quota-locks", Transfer.omitted("It lasts only while a server checks a quota.")),
  UPLOAD_URLS("upload-urls", Transfer.omitted("A copy could revive a URL that has been used.")),
  ROSTERS("rosters", Transfer.omitted("Running servers register again within seconds.")),
  SELFTEST("selftest", Transfer.omitted("Only the CQL self-test reads it.")),
  SESSIONS(
      "sessions",
      Transfer.omitted("Users sign in again, so that a copy cannot revive an ended session."));

  /// Whether a kind is exported. Omitting one requires a reason.
  private record Transfer(@Nullable String omission) {
    static final Transfer EXPORTED = new Transfer(null);

    static Transfer omitted(String reason) {
      return new Transfer(reason);
    }
  }

  private final String storedName;
  private final Transfer transfer;

  RecordKind(String storedName, Transfer transfer) {
    this.storedName = storedName;
    this.transfer = transfer;
  }

  public String storedName() {
    return storedName;
  }

  /// Returns whether exports, keyspace backups and migrations copy the records.
  public boolean isExported() {
    return transfer.omission() == null;
  }

  /// Returns whether the kind grows with the pins or with time. A store may then spread its records
  /// without an order, so they can be [scanned][Registry#scan] but not listed.
  public boolean isScattered() {
    return switch (this) {
      case CONTENT_INDEX,
          CONTENT_MANIFESTS,
          EGRESS,
          HEALTH_LISTS,
          PIN_ACCESS,
          TIER_REMINDERS,
          USAGE,
          WEBHOOK_MESSAGES,
          WEBHOOK_QUEUES ->
          true;
      default -> false;
    };
  }

  /// Returns why the records need not be copied, or null if they are exported.
  public @Nullable String omission() {
    return transfer.omission();
  }

  /// Deletes the records that a store has derived or cached while it last served, before it serves
  /// again. They are not copied, so they describe none of the changes since.
  public static void clearOmitted(Registry registry) {
    for (RecordKind kind : values()) {
      if (!kind.isExported() && kind != MOVES) {
        String token = null;
        do {
          token = kind.removePage(registry, token);
        } while (token != null);
      }
    }
  }

  /// Deletes one page of the records of this kind.
  ///
  /// @return the token of the next page, or null after the last one
  public @Nullable String removePage(Registry registry, @Nullable String token) {
    Registry.Page page = scan(registry, KeyRange.ALL, token);
    ConcurrentWrites.runAll(
        page.records().keySet().stream().<Runnable>map(id -> () -> remove(registry, id)).toList());
    return page.next();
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

  /// See [Registry#scan].
  public Registry.Page scan(Registry registry, KeyRange range, @Nullable String token) {
    return registry.scan(storedName, range, token, Registry.PAGE);
  }

  /// Visits a range's share of the records.
  public void forEach(Registry registry, KeyRange range, BiConsumer<String, byte[]> each) {
    registry.forEach(storedName, range, each);
  }

  /// See [Registry#forEach].
  public void forEach(Registry registry, BiConsumer<String, byte[]> each) {
    registry.forEach(storedName, each);
  }
}
