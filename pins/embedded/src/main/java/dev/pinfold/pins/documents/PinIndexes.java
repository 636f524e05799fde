package dev.pinfold.pins.documents;

import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.IndexOptions;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.Path;
import dev.pinfold.pins.Operation;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/// Defines the store's indexes. Each serves one kind of list and starts with the owner or the peer,
/// so the cost of a list does not depend on other owners' or peers' data.
final class PinIndexes {

  /// Requests by owner, status, time.
  static final String BY_STATUS = "by-status";

  /// Requests with a name by owner, name in lower case, time.
  static final String BY_NAME = "by-name";

  /// Requests by owner, each key of the metadata with its value, time.
  static final String BY_META = "by-meta";

  /// Requests by owner, each tag, time.
  static final String BY_TAG = "by-tag";

  /// Requests of another priority than the normal one by owner, priority, time.
  static final String BY_PRIORITY = "by-priority";

  /// Requests that expire, by that time.
  static final String BY_EXPIRY = "by-expiry";

  /// Pins by peer, lane and due time of unfinished placements: the work queues.
  static final String BY_PENDING = "by-pending";

  /// Pins by each allocated peer, see [PlacementIndex].
  static final String BY_PEER = "by-peer";

  /// Operations, and events of CIDs without a pin, by time.
  static final String BY_TIME = "by-time";

  private PinIndexes() {}

  static void create(Database database) {
    // The order of their first use decides the order of locks: pins before what hangs on them.
    Collection pins = database.collection(DocumentPinStore.PINS);
    boolean isNew = pins.indexes().isEmpty();
    ensure(pins, BY_PENDING, IndexOptions.SPARSE, "pending");
    Collection requests = database.collection(DocumentPinStore.REQUESTS);
    ensure(requests, BY_STATUS, IndexOptions.DEFAULT, "owner", "status", "created");
    ensure(requests, BY_NAME, IndexOptions.SPARSE, "owner", "search", "created");
    ensure(requests, BY_META, IndexOptions.SPARSE, "owner", "meta.*", "created");
    ensure(requests, BY_TAG, IndexOptions.SPARSE, "owner", "tags", "created");
    ensure(requests, BY_PRIORITY, IndexOptions.SPARSE, "owner", "priority", "created");
    ensure(requests, BY_EXPIRY, IndexOptions.SPARSE, "expires");
    ensure(database.collection(DocumentPinStore.OPERATIONS), BY_TIME, IndexOptions.SPARSE, "at");
    ensure(
        database.collection(DocumentPinStore.EVENTS),
        BY_TIME,
        IndexOptions.SPARSE,
        EventsDocument.GONE);
    if (isNew) {
      createByPeer(database, _ -> {});
    }
  }

  static boolean hasByPeer(Database database) {
    return has(database.collection(DocumentPinStore.PINS), BY_PEER);
  }

  /// @param progress receives the number of indexed pins, and may throw to cancel
  static void createByPeer(Database database, LongConsumer progress) {
    database
        .collection(DocumentPinStore.PINS)
        .createIndex(BY_PEER, List.of(Path.parse("allocations")), progress);
  }

  static boolean has(Collection collection, String name) {
    return collection.indexes().stream().anyMatch(index -> index.name().equals(name));
  }

  static void createRelayed(Database database) {
    Collection relayed = database.collection(DocumentPinStore.RELAYED);
    if (relayed.indexes().isEmpty()) {
      relayed.createIndex(
          BY_TIME,
          IndexRule.endingAfter(Operation.RELAYED_KEPT),
          Path.parse(OperationDocument.SINCE));
    }
  }

  static void ensure(Collection collection, String name, IndexOptions options, String... paths) {
    if (!has(collection, name)) {
      collection.createIndex(
          name, options, Arrays.stream(paths).map(Path::parse).toArray(Path[]::new));
    }
  }
}
