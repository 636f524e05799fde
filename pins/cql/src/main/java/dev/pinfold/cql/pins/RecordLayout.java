package dev.pinfold.cql.pins;

import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.records.RecordKind;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The partitions of one kind of records in the table `registry`.
///
/// Some kinds have outgrown the partitions that release 1.0.0 gave them. Their existing records
/// stay in those *former* partitions, and only new ones go to the current layout.
///
/// @param buckets the number of partitions, or 0 for one per record
/// @param formerBuckets 0 if the kind has no former partitions
public record RecordLayout(String kind, int buckets, int formerBuckets) {

  /// The partitions of a kind with one record per peer at most.
  public static final int FEW = 16;

  /// The partitions of a kind with one record per owner.
  public static final int MANY = 512;

  /// The partitions of a kind whose ids are random hexadecimal digits. Each has a range of ids.
  private static final int ORDERED = 2_048;

  /// The first id of each of those partitions but the first.
  private static final List<String> STARTS =
      IntStream.range(1, ORDERED).mapToObj(bucket -> "%03x".formatted(2 * bucket)).toList();

  /// The id of every record that has its own partition, and the start of that partition's `kind`.
  static final String OWN = "#";

  private static final Map<String, RecordLayout> DECLARED =
      Stream.of(RecordKind.values())
          .collect(Collectors.toUnmodifiableMap(RecordKind::storedName, RecordLayout::declare));

  /// The primary key of a record.
  record Place(String kind, short bucket, String id) {}

  private static RecordLayout declare(RecordKind kind) {
    int released =
        switch (kind) {
          case HEALTH_LISTS, TIER_REMINDERS -> 0;
          case OWNERS,
              OWNER_NUMBERS,
              TOKENS,
              TOKEN_CREATORS,
              OWNER_GATEWAYS,
              CONTENT_INDEX,
              CONTENT_MANIFESTS,
              EGRESS,
              PIN_ACCESS,
              RECORD_INDEX,
              TIER_DUE,
              UPLOADS,
              TRACKED_NAMES,
              USAGE ->
              MANY;
          default -> FEW;
        };
    int buckets =
        switch (kind) {
          case CONTENT_PACKS -> ORDERED;
          case BYTE_QUOTAS, FORMER_OWNERS, GATEWAY_HOSTS, OWNER_CLASSES, WEBHOOKS -> MANY;
          default -> kind.isScattered() ? 0 : released;
        };
    return new RecordLayout(kind.storedName(), buckets, buckets == released ? 0 : released);
  }

  public static RecordLayout of(String kind) {
    return Objects.requireNonNullElseGet(DECLARED.get(kind), () -> new RecordLayout(kind, FEW, 0));
  }

  boolean isScattered() {
    return buckets == 0;
  }

  /// Returns whether lists of the kind are cached. Heartbeats would outdate those of peers and
  /// servers before their next use, and a scattered kind has no lists.
  boolean isCached() {
    return !isScattered()
        && !kind.equals(RecordKind.PEERS.storedName())
        && !kind.equals(RecordKind.SERVERS.storedName());
  }

  /// Returns the start of the column `kind` of the records with their own partitions.
  String prefix() {
    return OWN + kind + "/";
  }

  Place place(String id) {
    return isScattered()
        ? new Place(prefix() + id, (short) 0, OWN)
        : new Place(kind, (short) (formerBuckets + bucket(id)), id);
  }

  private int bucket(String id) {
    return buckets == ORDERED
        ? Math.abs(Collections.binarySearch(STARTS, id) + 1)
        : hash(id, buckets);
  }

  Place formerPlace(String id) {
    return new Place(kind, (short) hash(id, formerBuckets), id);
  }

  /// Returns the key by which a former partition belongs to a range.
  long formerKey(int bucket) {
    return new KeyRange(Integer.numberOfTrailingZeros(formerBuckets), bucket).first();
  }

  /// The partitions that have all records from some id on.
  ///
  /// @param end the first id that they may lack, or null if they have all remaining ids
  record Window(List<Short> buckets, @Nullable String end) {}

  /// Returns the partitions in which a list continues at an id.
  ///
  /// @param width limits their number if each has a range of ids
  Window window(String first, int width) {
    int from = buckets == ORDERED ? bucket(first) : 0;
    int to = buckets == ORDERED ? Math.min(buckets, from + width) : buckets;
    return new Window(
        IntStream.concat(
                IntStream.range(0, formerBuckets),
                IntStream.range(formerBuckets + from, formerBuckets + to))
            .mapToObj(bucket -> (short) bucket)
            .toList(),
        to == buckets ? null : STARTS.get(to - 1));
  }

  static int hash(String id, int buckets) {
    return Math.floorMod((id.hashCode() * 0x9E37_79B9) >>> 16, buckets);
  }
}
