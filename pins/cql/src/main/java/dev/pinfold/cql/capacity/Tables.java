package dev.pinfold.cql.capacity;

import dev.pinfold.cql.pins.StoreBounds;
import dev.pinfold.model.RequestPage;
import dev.pinfold.model.Requests;
import dev.pinfold.pins.KeyRange;
import java.util.List;
import java.util.stream.Stream;

/// Calculates the contents of each table from the store's partitioning.
///
/// See docs/adr/0004-pins-on-cql.md for the purposes of the tables.
final class Tables {

  /// Bytes of a placement before compression: the peer twice, each time with its length, and the
  /// seven fields of the placement with theirs.
  static final double PLACEMENT_BYTES = 177;

  /// A row of the index of placements, from its encoded size. It is mostly a CID, which does not
  /// compress.
  private static final Sizes.Row PLACED_ROW = new Sizes.Row(56, 48);

  /// Bytes of a reference to a request.
  static final double REFERENCE_BYTES = 54;

  /// Bytes of the name of a page of requests in the row of its pin.
  private static final double PAGE_NAME_BYTES = 12;

  /// Lengths of an entry's key and value.
  static final double ENTRY_LENGTHS = 8;

  /// Default retention of operations' outcomes, and of events of removed pins.
  static final double KEPT_SECONDS = 7 * 86_400;

  /// Retention of the feed, and of the state of conditional writes.
  static final double FEED_SECONDS = 10 * 86_400;

  /// Usage rows accumulate, and the plan has those of this many days.
  private static final double USAGE_DAYS = 365;

  // Estimates from the encoded sizes: a daily counter, and a peer's record.
  private static final Sizes.Row DAILY_USAGE_ROW = new Sizes.Row(150, 80);

  private static final Sizes.Row PEER_ROW = new Sizes.Row(800, 300);

  /// Assumed time until a placement is settled.
  static final double SETTLING_SECONDS = 60;

  /// Distance of the largest of many partitions from the mean, in standard deviations.
  private static final double DEVIATIONS = 6;

  private final Demand demand;
  private final Sizes sizes;
  private final Workload workload;
  private final double writers;
  private final double requests;

  Tables(Demand demand, Sizes sizes, Workload workload) {
    this.demand = demand;
    this.sizes = sizes;
    this.workload = workload;
    this.writers = workload.servers();
    this.requests = demand.requests();
  }

  List<TableLoad> all() {
    return Stream.concat(
            Stream.of(
                pins(),
                before(),
                history(),
                outcomes(),
                lists(),
                names(),
                directory(),
                widths(),
                peers(),
                placements(),
                due(),
                forget(),
                operations(),
                events(),
                feed(),
                segments(),
                counts(),
                dailyUsage(),
                countedPeers(),
                registryLog(),
                paxos()),
            Records.all(demand, sizes, writers).stream())
        .toList();
  }

  /// The size of the largest partition under random distribution.
  static double most(double mean) {
    return mean + DEVIATIONS * Math.sqrt(mean) + DEVIATIONS;
  }

  // ---- primary data

  /// Additional bytes of a pin, compared with the measured ones.
  private double morePin(double references) {
    return (demand.copies() - sizes.sampled("placements")) * PLACEMENT_BYTES
        + (references - 1) * REFERENCE_BYTES
        + moreRequest();
  }

  private double moreRequest() {
    double sampled = sizes.sampled("metadata-entries");
    double entry = ENTRY_LENGTHS + sizes.sampled("metadata-entry-bytes");
    return demand.nameBytes()
        - sizes.sampled("name-bytes")
        + (demand.metadataEntries() - sampled) * entry;
  }

  private TableLoad pins() {
    Sizes.Row pin = sizes.row("pins").with(morePin(demand.requestsPerPin()));
    Sizes.Row other =
        sizes.row("pins").with(moreRequest() - sizes.sampled("placements") * PLACEMENT_BYTES);
    double others = requests - demand.pins();
    double rows = demand.pins() + others;
    Sizes.Row mean =
        new Sizes.Row(
            (demand.pins() * pin.data() + others * other.data()) / rows,
            (demand.pins() * pin.disk() + others * other.disk()) / rows);
    return inSlots("pins", rows, mean, demand.busiestPin());
  }

  private TableLoad before() {
    double rows = workload.changes() * StoreBounds.BEFORE_SECONDS;
    return inSlots("pins.before", rows, sizes.row("pins.before"), demand.busiestPin());
  }

  /// Every change except the creation of a pin leaves a former state.
  private TableLoad history() {
    double perSecond = workload.changes() - workload.gone();
    double rows = perSecond * StoreBounds.BEFORE_SECONDS;
    // Each request on the busiest pin was a change, with half of the others in its former state.
    double busiest = demand.busiestPin();
    double references = busiest * referencesInRow((busiest - 1) / 2) / Math.max(1, rows);
    return TableLoad.of(
        "pin_history",
        rows,
        writers * StoreBounds.BEFORE_SECONDS / StoreBounds.HISTORY_BUCKET_SECONDS,
        most(perSecond / writers * StoreBounds.HISTORY_BUCKET_SECONDS),
        sizes
            .row("pin_history")
            .with(morePin(referencesInRow(demand.requestsPerPin()) + references)),
        "one second of one server");
  }

  /// Returns the size of a pin's requests in its former state, as a number of references. On
  /// average half of the inline places are used; the other half stands for the replaced pages.
  private static double referencesInRow(double requests) {
    double names = requests / RequestPage.REQUESTS_MAX * PAGE_NAME_BYTES / REFERENCE_BYTES;
    return Math.min(requests, Requests.INLINE_MAX + names);
  }

  private TableLoad outcomes() {
    double rows = 2 * workload.operations() * KEPT_SECONDS;
    return inSlots("pins.outcomes", rows, sizes.row("pins.outcomes").with(moreRequest()), 0);
  }

  /// @param busiest rows of the largest pin
  private static TableLoad inSlots(String table, double rows, Sizes.Row row, double busiest) {
    double most = most(rows / StoreBounds.SLOTS) + busiest;
    return TableLoad.of(
        table, rows, StoreBounds.SLOTS, most, row, "2^24 slots; all pins.* share them");
  }

  // ---- lists

  /// Lists by all, by status, and by metadata.
  private TableLoad lists() {
    double rows = requests * (2 + demand.metadataEntries());
    double largest = demand.largestOwner();
    double worst = ListBounds.worst(largest, workload.made() * largest / requests);
    double perSlice = Math.min(requests / demand.owners(), worst);
    return TableLoad.of(
        "requests_by_owner",
        rows,
        rows / Math.max(1, perSlice),
        worst,
        sizes.row("requests_by_owner"),
        "slices that are narrowed at 16,384 entries");
  }

  private TableLoad names() {
    return TableLoad.of(
        "requests_by_owner.names",
        demand.nameBytes() > 0 ? requests : 0,
        requests,
        1,
        sizes.row("requests_by_owner.names"),
        "requests with one name; the plan assumes unique names");
  }

  private TableLoad directory() {
    double slices = ListBounds.slices(demand.largestOwner());
    double followed = Math.max(0, requests - demand.largestOwner());
    double rows =
        slices * (2 + demand.metadataEntries())
            + followed / StoreBounds.SLICE_FULL
            + demand.peers();
    double worst = ListBounds.directory(slices);
    return TableLoad.of(
        "list_slices",
        rows,
        rows / worst,
        worst,
        sizes.row("list_slices"),
        "19 hours of narrow slices, or ten years of wide ones");
  }

  /// One or two rows for each long list.
  private TableLoad widths() {
    double listsOfRequest = 3 + demand.metadataEntries();
    double rows = requests * listsOfRequest / StoreBounds.SLICE_FULL;
    double largest = demand.largestOwner() * listsOfRequest / StoreBounds.SLICE_FULL;
    return TableLoad.of(
        "slice_widths",
        rows,
        demand.owners() * StoreBounds.WIDTH_BUCKETS,
        most(largest / StoreBounds.WIDTH_BUCKETS),
        sizes.small(),
        "long lists of an owner, in 1,024 groups");
  }

  private TableLoad peers() {
    double placed = workload.gone() * demand.copies();
    double rows = 2 * placed * SETTLING_SECONDS;
    double perPeer = placed / demand.peers();
    return TableLoad.of(
        "pins_by_peer",
        rows,
        2 * demand.peers(),
        ListBounds.worst(perPeer * StoreBounds.PEER_SLICE_SECONDS, perPeer),
        sizes.row("pins_by_peer"),
        "4.4 minutes of a peer's lane, or 16,384 entries");
  }

  private TableLoad placements() {
    double rows = demand.pins() * demand.copies();
    double partitions = demand.peers() * StoreBounds.PLACEMENT_BUCKETS;
    return TableLoad.of(
        "pins_by_peer.placed",
        rows,
        partitions,
        most(rows / partitions),
        PLACED_ROW,
        "the pins of a peer, in 256 buckets");
  }

  /// A queue shared by all owners.
  private TableLoad queue(String table, double perSecond, double rows) {
    double perPart = perSecond / StoreBounds.QUEUE_PARTS;
    double worst = ListBounds.worst(perPart * StoreBounds.QUEUE_SLICE_SECONDS, perPart);
    return TableLoad.of(
        table,
        rows,
        perSecond > 0 ? rows / worst : 1,
        worst,
        sizes.row(table),
        "70 minutes, in 16 parts, or 16,384 entries");
  }

  private TableLoad due() {
    return queue(
        "pin_ttl_queue", workload.made() * demand.expiring(), requests * demand.expiring());
  }

  private TableLoad forget() {
    double perSecond = workload.gone() + workload.operations();
    return queue("forget_queue", perSecond, perSecond * KEPT_SECONDS);
  }

  // ---- the rest

  private TableLoad operations() {
    double rows = workload.operations() * KEPT_SECONDS;
    return TableLoad.of("operations", rows, rows, 1, sizes.row("operations"), "one operation");
  }

  private TableLoad events() {
    // A row has the events of one change: a request, a release or a peer's report.
    double alive = demand.pins() * (1 + demand.copies());
    double gone = workload.gone() * KEPT_SECONDS * (2 + 2 * demand.copies());
    return TableLoad.of(
        "pin_events",
        alive + gone,
        demand.pins() + workload.gone() * KEPT_SECONDS,
        StoreBounds.EVENTS,
        sizes.row("pin_events"),
        "256 events of a CID, and up to 64 more");
  }

  /// A busy server continues each wide segment with narrow ones.
  private boolean hasNarrowSegments() {
    return workload.changes() / writers * StoreBounds.SEGMENT_SECONDS > StoreBounds.SEGMENT_CHANGES;
  }

  private double segmentsOfWriter() {
    return FEED_SECONDS
        / (hasNarrowSegments() ? StoreBounds.NARROW_SEGMENT_SECONDS : StoreBounds.SEGMENT_SECONDS);
  }

  /// With several servers, a request's creation, completion and removal have a copy in the lane of
  /// its owner.
  private TableLoad feed() {
    double lanes = 1 << KeyRange.levelFor((int) Math.min(writers, StoreBounds.WRITERS), 0);
    double copies = lanes > 1 ? 3 * workload.made() : 0;
    double busiest =
        Math.max(
            workload.changes() / lanes,
            copies * Math.max(1 / lanes, demand.largestOwner() / requests));

    return TableLoad.of(
        "feed",
        (workload.changes() + copies) * FEED_SECONDS,
        (lanes > 1 ? 2 : 1) * lanes * segmentsOfWriter(),
        Math.max(
            Math.min(busiest * StoreBounds.SEGMENT_SECONDS, StoreBounds.SEGMENT_CHANGES),
            busiest * StoreBounds.NARROW_SEGMENT_SECONDS),
        sizes.row("feed"),
        "50,000 changes of a range, or those of 17 seconds");
  }

  private TableLoad segments() {
    double segments = segmentsOfWriter();
    return TableLoad.of(
        "feed_segments",
        writers * segments,
        writers,
        segments,
        sizes.small(),
        "one row per segment, for ten days of one server");
  }

  private TableLoad counts() {
    double subjects = 3 + demand.peers() * (2 + StoreBounds.DIGEST_ROWS) + 2 * demand.owners();
    return TableLoad.of(
        "pin_counts",
        subjects * writers,
        subjects,
        writers,
        sizes.row("pin_counts"),
        "servers, at most 1,024");
  }

  /// A server has a row for each owner and day on which it changes that owner's usage.
  private TableLoad dailyUsage() {
    double rows = USAGE_DAYS * Math.min(demand.owners() * writers, 3 * workload.made() * 86_400);
    return TableLoad.of(
        "pin_counts.days",
        rows,
        USAGE_DAYS * demand.owners(),
        writers,
        DAILY_USAGE_ROW,
        "servers; one year, unless cql.daily-usage-kept is shorter");
  }

  /// Most changes of exported records are heartbeats, and the counts of pins' reads.
  private TableLoad registryLog() {
    double perSecond = demand.peers() / Workload.REGISTER_SECONDS + workload.gone();
    return TableLoad.of(
        "registry.log",
        perSecond * StoreBounds.LOG_SECONDS,
        StoreBounds.LOG_BUCKETS * StoreBounds.LOG_SECONDS / StoreBounds.LOG_PERIOD_SECONDS,
        most(perSecond * StoreBounds.LOG_PERIOD_SECONDS / StoreBounds.LOG_BUCKETS),
        PEER_ROW,
        "the changes of records in ten seconds, in 16 buckets");
  }

  private TableLoad countedPeers() {
    double mean = demand.peers() / StoreBounds.PEER_BUCKETS;
    return TableLoad.of(
        "counted_peers",
        demand.peers(),
        StoreBounds.PEER_BUCKETS,
        most(mean),
        sizes.row("counted_peers"),
        "peers, in 16 buckets");
  }

  /// The state of conditional writes, in a table of the engine.
  private TableLoad paxos() {
    double changed = workload.changes() * FEED_SECONDS;
    double slots = StoreBounds.SLOTS * -Math.expm1(-changed / StoreBounds.SLOTS);
    double rows = Math.min(slots, demand.pins()) + workload.operations() * FEED_SECONDS;
    return TableLoad.of(
        "system.paxos", rows, rows, 1, sizes.row("system.paxos"), "one partition of another table");
  }
}
