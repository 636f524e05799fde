package dev.pinfold.pins.requests;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.pins.allocation.BalancedAllocator;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;

/// Validates the options of requests and fills in the defaults.
public final class SpecRules {

  /// The limits on the name, metadata and origins of a request.
  private record Limits(
      int nameBytes, int entries, int keyBytesMin, int keyBytes, int metadataBytes, int origins) {

    /// For values that a client sends.
    static final Limits NEW = new Limits(1_024, 1_000, 1, 255, 64 << 10, 100);

    /// For imported values, which other systems may have accepted without any limit.
    static final Limits STORED = new Limits(256 << 10, 10_000, 0, 1_024, 256 << 10, 1_000);
  }

  private static final int ORIGIN_BYTES_MAX = 2_048;
  private static final int TAGS_MAX = 100;
  private static final int TAG_BYTES_MAX = 255;
  private static final int ALLOCATIONS_MAX = 1_000;
  private static final int PEER_BYTES_MAX = 255;
  private static final int REPLICATION_MAX = BalancedAllocator.PEERS_OF_PIN_MAX;

  private final int defaultMin;
  private final int defaultMax;

  public SpecRules(int defaultMin, int defaultMax) {
    this.defaultMin = defaultMin;
    this.defaultMax = defaultMax;
  }

  /// The spec with the server's defaults for what it leaves open.
  ///
  /// @param stored the stored spec that `spec` is derived from, or the default spec. Values that
  ///     are taken from it unchanged may exceed the limits for new requests
  /// @throws ProblemException why it is refused
  public PinSpec complete(PinSpec spec, PinSpec stored, Instant now) {
    checkName(spec, limits(spec.name(), stored.name()));
    checkMetadata(spec, limits(spec.metadata(), stored.metadata()));
    checkOrigins(spec, limits(spec.origins(), stored.origins()));
    checkLabels(spec);
    Instant expireAt = spec.expireAt();
    if (expireAt != null && !expireAt.isAfter(now)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.EXPIRED_ALREADY,
                  "pin.ExpireAt set before current time")
              .with("expire_at", expireAt));
    }
    PinSpec complete = withDefaultFactors(spec);
    int min = complete.replicationMin();
    int max = complete.replicationMax();
    if (min < -1 || max < -1 || min > REPLICATION_MAX || max > REPLICATION_MAX) {
      throw replication(
          "a replication factor must be -1 for all peers, or between 1 and " + REPLICATION_MAX);
    }
    if (min > max) {
      throw replication("cluster.replication_factor_min is larger than max");
    }
    if ((min == -1) != (max == -1)) {
      throw replication("cluster.replication_factor_min and max must be -1 when one of them is");
    }
    return complete;
  }

  /// Replaces factors of 0 with the defaults, without validation.
  public PinSpec withDefaultFactors(PinSpec spec) {
    int min = spec.replicationMin() == 0 ? defaultMin : spec.replicationMin();
    int max = spec.replicationMax() == 0 ? defaultMax : spec.replicationMax();
    return min == spec.replicationMin() && max == spec.replicationMax()
        ? spec
        : spec.toBuilder().replication(min, max).build();
  }

  private static ProblemException replication(String message) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_REPLICATION, message));
  }

  private static Limits limits(Object value, Object stored) {
    return value.equals(stored) ? Limits.STORED : Limits.NEW;
  }

  /// Checks the limits of an imported request.
  ///
  /// @throws ProblemException `invalid_name`, `invalid_metadata` and so on
  public static void checkImported(PinSpec spec) {
    checkName(spec, Limits.STORED);
    checkMetadata(spec, Limits.STORED);
    checkOrigins(spec, Limits.STORED);
    checkLabels(spec);
  }

  /// Checks a name that a client sends, before there is a request for it.
  ///
  /// @throws ProblemException `invalid_name`
  public static void checkName(String name) {
    bound("name", ErrorCodes.INVALID_NAME, bytes(name), Limits.NEW.nameBytes(), "bytes");
  }

  /// Returns the longest start of a text that is valid as a name.
  public static String shortenedName(String text) {
    CharBuffer rest = CharBuffer.wrap(text);
    var _ = UTF_8.newEncoder().encode(rest, ByteBuffer.allocate(Limits.NEW.nameBytes()), true);
    return text.substring(0, rest.position());
  }

  private static void checkName(PinSpec spec, Limits limits) {
    bound("name", ErrorCodes.INVALID_NAME, bytes(spec.name()), limits.nameBytes(), "bytes");
  }

  private static void checkMetadata(PinSpec spec, Limits limits) {
    bound(
        "metadata",
        ErrorCodes.INVALID_METADATA,
        spec.metadata().size(),
        limits.entries(),
        "entries");
    int sum = 0;
    for (Map.Entry<String, String> entry : spec.metadata().entrySet()) {
      if (entry.getKey().length() < limits.keyBytesMin()) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.INVALID,
                    ErrorCodes.INVALID_METADATA,
                    "a metadata key must not be empty")
                .with("field", "metadata"));
      }
      bound(
          "metadata key",
          ErrorCodes.INVALID_METADATA,
          bytes(entry.getKey()),
          limits.keyBytes(),
          "bytes");
      sum += bytes(entry.getKey()) + bytes(entry.getValue());
    }
    bound("metadata", ErrorCodes.INVALID_METADATA, sum, limits.metadataBytes(), "bytes");
  }

  private static void checkOrigins(PinSpec spec, Limits limits) {
    bound(
        "origins", ErrorCodes.INVALID_ORIGINS, spec.origins().size(), limits.origins(), "entries");
    for (String origin : spec.origins()) {
      bound("origin", ErrorCodes.INVALID_ORIGINS, bytes(origin), ORIGIN_BYTES_MAX, "bytes");
    }
  }

  private static void checkLabels(PinSpec spec) {
    bound("tags", ErrorCodes.INVALID_TAGS, spec.tags().size(), TAGS_MAX, "entries");
    for (String tag : spec.tags()) {
      bound("tag", ErrorCodes.INVALID_TAGS, bytes(tag), TAG_BYTES_MAX, "bytes");
    }
    bound(
        "user allocations",
        ErrorCodes.INVALID_ALLOCATIONS,
        PlacementNotes.preferred(spec).size(),
        ALLOCATIONS_MAX,
        "entries");
    for (String peer : PlacementNotes.preferred(spec)) {
      bound(
          "user allocation", ErrorCodes.INVALID_ALLOCATIONS, bytes(peer), PEER_BYTES_MAX, "bytes");
    }
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static void bound(String field, String code, int found, int allowed, String unit) {
    if (found > allowed) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  code,
                  field + " too large: " + found + " " + unit + ", but the limit is " + allowed)
              .with("field", field)
              .with("found", found)
              .with("allowed", allowed));
    }
  }
}
