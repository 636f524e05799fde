package dev.pinfold.shards.router;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.Path;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.ChangePage;
import dev.pinfold.shards.wire.Json;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The change logs of shards that were merged away. They are documents in an internal collection,
/// so they move with later transfers and expire by a TTL index. The first change reader creates the
/// collection; a cluster that never had one archives nothing.
///
/// Safe for use by many threads.
public final class RetiredLogs {
  /// How far back a log is archived, and for how long.
  public static final Duration KEPT = Duration.ofDays(1);

  private static final String COLLECTION = ShardedDatabase.INTERNAL + "retired-logs";
  private static final String UNTIL = "until";
  private static final int PART_BYTES = 1 << 20;

  /// The position of an archived page in its shard's log.
  ///
  /// @param handsOver whether the page ends with a handover
  public record Segment(Slots slots, long after, long reached, boolean handsOver) {
    private boolean has(Slots wanted, long position) {
      return slots.equals(wanted)
          && (slots.isEmpty() || after <= position)
          && (position < reached || (position == reached && handsOver));
    }

    private String id(String indexId) {
      return indexId + "/" + after + "-" + reached;
    }
  }

  /// One part of a record's JSON.
  private record Part(String until, byte[] json, boolean last) {}

  private final Catalog catalog;
  private final Collection collection;

  public RetiredLogs(Router router) {
    this.catalog = new Catalog(router, true);
    this.collection = new ShardedCollection(catalog, COLLECTION);
  }

  /// Makes all later merges archive their logs.
  void enable() {
    CollectionInfo known = catalog.map().listing(COLLECTION);
    if (known == null || known.ready().isEmpty()) {
      try {
        collection.createIndex(UNTIL, IndexRule.endingAfter(Duration.ZERO), Path.of(UNTIL));
      } catch (ProblemException e) { // Another reader has just created it.
        if (!e.problem().code().equals(ErrorCodes.INDEX_EXISTS)) {
          throw e;
        }
      }
    }
  }

  /// Returns whether a shard's log has yet to be archived.
  public boolean needs(int shard) {
    return catalog.find(COLLECTION) != null && collection.get(indexId(shard) + "#0") == null;
  }

  /// Stores a page that starts after the given commit.
  public Segment write(int shard, Slots slots, long after, ChangePage page) {
    Segment segment = new Segment(slots, after, page.reached(), page.handover() != null);
    put(segment.id(indexId(shard)), page);
    return segment;
  }

  /// Makes the stored pages of a shard readable.
  public void complete(int shard, List<Segment> segments) {
    put(indexId(shard), segments);
  }

  /// Returns the page after a commit.
  ///
  /// @throws ProblemException `changes_gone`
  ChangePage read(int shard, Slots slots, long after) {
    Segment[] all = get(indexId(shard), Segment[].class);
    ChangePage page =
        all == null
            ? null
            : Arrays.stream(all)
                .filter(segment -> segment.has(slots, after))
                .findFirst()
                .map(segment -> get(segment.id(indexId(shard)), ChangePage.class))
                .orElse(null);
    if (page == null) {
      throw ChangePage.gone(shard, "it was merged, and its log is kept for only one day");
    }
    return new ChangePage(
        page.commits().stream().filter(commit -> commit.sequence() > after).toList(),
        page.reached(),
        Long.MAX_VALUE,
        page.handover());
  }

  /// The hash tag keeps a log on one shard. The cluster id excludes logs from a backup that an
  /// earlier release made.
  private String indexId(int shard) {
    return "{" + shard + "}" + catalog.map().header().cluster();
  }

  /// Writes the first part last, so that a record is complete once it is visible.
  private void put(String id, Object record) {
    byte[] json = Json.encode(record);
    String until = Instant.now().plus(KEPT).toString();
    for (int part = (json.length - 1) / PART_BYTES; part >= 0; part--) {
      int to = Math.min(json.length, (part + 1) * PART_BYTES);
      byte[] some = Arrays.copyOfRange(json, part * PART_BYTES, to);
      collection.put(id + "#" + part, Json.encode(new Part(until, some, to == json.length)));
    }
  }

  private <T> @Nullable T get(String id, Class<T> type) {
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    for (int number = 0; ; number++) {
      byte[] stored = collection.get(id + "#" + number);
      if (stored == null) {
        return null;
      }
      Part part = Json.decode(stored, Part.class);
      json.writeBytes(part.json());
      if (part.last()) {
        return Json.decode(json.toByteArray(), type);
      }
    }
  }
}
