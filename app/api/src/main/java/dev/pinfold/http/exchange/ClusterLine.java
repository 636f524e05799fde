package dev.pinfold.http.exchange;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonNumber;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multiaddr;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.Priority;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.PinService.Imported;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses pins in IPFS Cluster's export format, including that of versions before 1, where CIDs are
/// objects and types are numbers. Missing fields take IPFS Cluster's defaults. Values that IPFS
/// Cluster would accept but could not use are rejected.
///
/// @param overrides values that replace those in the input
/// @param undated supplies a creation time for each pin that has no timestamp. A whole file must
///   not share one millisecond, because a list page reads all requests of a millisecond
public record ClusterLine(Overrides overrides, InstantSource undated) {

  private static final int REPLICATION_MAX = 10_000;
  private static final int ALLOCATIONS_MAX = 1_000;

  /// IPFS Cluster stores "never" as 1970 and prints it as 0001.
  private static final Set<Instant> NEVER = Set.of(Rfc3339.ZERO, Instant.EPOCH);

  private static final Set<String> FIELDS =
      ExtensionFields.namesWith(
          "cid",
          "name",
          "type",
          "mode",
          "max_depth",
          "allocations",
          "user_allocations",
          "replication_factor",
          "replication_factor_min",
          "replication_factor_max",
          "shard_size",
          "expire_at",
          "timestamp",
          "pin_update",
          "origins",
          "reference",
          "metadata",
          "meta");

  /// Operator-supplied values that replace those in the input.
  ///
  /// @param replicationMin 0 to keep the input's value
  /// @param replicationMax 0 to keep the input's value
  /// @param allocations empty to keep the input's value
  public record Overrides(int replicationMin, int replicationMax, List<String> allocations) {

    public static final Overrides NONE = new Overrides(0, 0, List.of());

    /// @throws ProblemException `invalid_replication`, `invalid_peer`, `invalid_allocations`
    public Overrides {
      factor("replication_factor_min", replicationMin);
      factor("replication_factor_max", replicationMax);
      allocations = peers("allocations", allocations);
    }
  }

  /// Parses one line.
  ///
  /// @throws ProblemException if it is invalid, with the position of the error
  public Imported parse(byte[] line) {
    return parse(Json.parse(line).asObject(), new IgnoredInput());
  }

  /// Parses one JSON object.
  ///
  /// @throws ProblemException if it is invalid, with the position of the error
  Imported parse(JsonObject pin, IgnoredInput ignored) {
    Cid cid = cid(pin, "cid");
    if (cid == null) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.MISSING_JSON_MEMBER, "The pin has no CID.")
              .with("place", "$.cid"));
    }
    List<String> allocations =
        overrides.allocations().isEmpty()
            ? peers("allocations", texts(pin, "allocations"))
            : overrides.allocations();
    PinSpec.Builder spec =
        new PinSpec.Builder()
            .type(type(pin))
            .name(text(pin, "name"))
            .shardSize(number(pin, "shard_size", 0, 0, Long.MAX_VALUE))
            .userAllocations(peers("user_allocations", texts(pin, "user_allocations")))
            .expireAt(end(pin))
            .pinUpdate(cid(pin, "pin_update"))
            .origins(origins(pin))
            .reference(cid(pin, "reference"));
    JsonValue metadata = pin.optional("metadata");
    // The Pinning Service API calls the field "meta".
    JsonValue meta = pin.optional("meta");
    if (metadata != null) {
      spec.metadata(metadata.asTextMap());
      if (meta != null) {
        ignored.add("field meta");
      }
    } else if (meta != null) {
      spec.metadata(ListedJson.texts(meta));
    }
    ignored.addFields(pin, FIELDS);
    extensions(pin, spec);
    depth(pin, spec, ignored);
    replication(pin, allocations, spec);
    return new Imported(cid, spec.build(), made(pin), allocations);
  }

  /// Builds a pin from a source without peers or replication factors. Unless the operator overrides
  /// them, the server's defaults apply.
  Imported pin(Cid cid, PinSpec.Builder spec) {
    if (overrides.allocations().isEmpty()) {
      int min = overrides.replicationMin();
      int max = overrides.replicationMax();
      spec.replication(min == 0 ? max : min, max == 0 ? min : max);
      return new Imported(cid, spec.build(), undated.instant(), List.of());
    }
    return pin(cid, spec, null, 0, 0, List.of());
  }

  /// Builds a pin from parsed parts.
  ///
  /// @param made the creation time; null if unknown
  /// @param min 0 to derive the factor from the allocations
  Imported pin(
      Cid cid,
      PinSpec.Builder spec,
      @Nullable Instant made,
      int min,
      int max,
      List<String> allocations) {
    List<String> peers =
        overrides.allocations().isEmpty()
            ? peers("allocations", allocations)
            : overrides.allocations();
    replication(min, max, peers, spec);
    return new Imported(cid, spec.build(), made == null ? undated.instant() : made, peers);
  }

  /// Reads the fields that only Pinfold exports.
  static void extensions(JsonObject pin, PinSpec.Builder spec) {
    ExtensionFields.read(
        pin,
        spec,
        Priority.CRITICAL,
        (value, allowed) -> invalid(value, ExtensionFields.listed(allowed, "or")));
  }

  /// The depth determines the mode, because IPFS Cluster stores only the depth.
  private static void depth(JsonObject pin, PinSpec.Builder spec, IgnoredInput ignored) {
    if (pin.optional("max_depth") == null) {
      spec.mode(mode(pin));
    } else {
      int depth = (int) number(pin, "max_depth", -1, -1, Integer.MAX_VALUE);
      spec.mode(depth == 0 ? PinMode.DIRECT : PinMode.RECURSIVE).maxDepth(depth);
      if (pin.optional("mode") instanceof JsonValue.JsonText mode
          && mode.text().equals("direct") != (depth == 0)) {
        ignored.add("field mode (contradicts max_depth)");
      }
    }
  }

  private static PinMode mode(JsonObject pin) {
    JsonValue mode = pin.optional("mode");
    if (mode instanceof JsonNumber) {
      return number(pin, "mode", 0, 0, 1) == 0 ? PinMode.RECURSIVE : PinMode.DIRECT;
    }
    return mode == null ? PinMode.RECURSIVE : PinMode.of(mode.asText());
  }

  private static PinType type(JsonObject pin) {
    JsonValue type = pin.optional("type");
    if (type == null) {
      return PinType.DATA;
    }
    if (type instanceof JsonNumber) {
      return switch ((int) number(pin, "type", 0, 0, 16)) {
        case 0, 1, 2 -> PinType.DATA;
        case 4 -> PinType.META;
        case 8 -> PinType.CLUSTER_DAG;
        case 16 -> PinType.SHARD;
        default -> throw invalid(type, "0, 1, 2, 4, 8 or 16");
      };
    }
    String word = type.asText();
    if (word.isEmpty() || word.equals("bad-type")) {
      return PinType.DATA;
    }
    return PinType.of(word)
        .orElseThrow(() -> invalid(type, "pin, meta-pin, clusterdag-pin, shard-pin or bad-type"));
  }

  private void replication(JsonObject pin, List<String> allocations, PinSpec.Builder spec) {
    // Versions before 0.3.2 had one factor.
    int only = (int) number(pin, "replication_factor", 0, -1, REPLICATION_MAX);
    replication(
        (int) number(pin, "replication_factor_min", only, -1, REPLICATION_MAX),
        (int) number(pin, "replication_factor_max", only, -1, REPLICATION_MAX),
        allocations,
        spec);
  }

  /// Sets the replication factors. Overrides take precedence, and 0 means unspecified.
  private void replication(
      int listedMin, int listedMax, List<String> allocations, PinSpec.Builder spec) {
    int min = overrides.replicationMin() == 0 ? listedMin : overrides.replicationMin();
    int max = overrides.replicationMax() == 0 ? listedMax : overrides.replicationMax();
    if (min == 0 && max == 0) {
      // The number of allocations, or the cluster's own default: everywhere.
      min = allocations.isEmpty() ? -1 : allocations.size();
    }
    min = min == 0 ? max : min;
    max = max == 0 ? min : max;
    if ((min < 0) != (max < 0) || min > max) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_REPLICATION,
                  "The replication factors are inconsistent.")
              .with("replication_factor_min", min)
              .with("replication_factor_max", max)
              .with("allowed", "-1 for both, or a minimum that does not exceed the maximum"));
    }
    spec.replication(min, max);
  }

  private static void factor(String field, int factor) {
    if (factor < -1 || factor > REPLICATION_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_REPLICATION,
                  "A replication factor is out of range.")
              .with("field", field)
              .with("found", factor)
              .with("allowed", "-1 for all peers, or 1 to " + REPLICATION_MAX));
    }
  }

  private static List<String> peers(String field, List<String> ids) {
    if (ids.size() > ALLOCATIONS_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_ALLOCATIONS,
                  "The pin lists too many peers.")
              .with("field", field)
              .with("found", ids.size())
              .with("allowed", ALLOCATIONS_MAX));
    }
    if (ids.isEmpty()) {
      return List.of();
    }
    Set<String> peers = new LinkedHashSet<>();
    ids.forEach(id -> peers.add(PeerIdRule.check(field, id)));
    return List.copyOf(peers);
  }

  private static List<String> origins(JsonObject pin) {
    List<String> origins = new ArrayList<>();
    texts(pin, "origins").forEach(text -> origins.add(Multiaddr.parse(text).toString()));
    return origins;
  }

  private static @Nullable Instant end(JsonObject pin) {
    Instant time = time(pin, "expire_at");
    return time == null || NEVER.contains(time) ? null : time;
  }

  private Instant made(JsonObject pin) {
    Instant time = time(pin, "timestamp");
    return time == null || time.equals(Rfc3339.ZERO) ? undated.instant() : time;
  }

  // ---- optional fields

  /// Reads a CID given as a string or, before version 1, as a link object.
  private static @Nullable Cid cid(JsonObject pin, String name) {
    JsonValue value = pin.optional(name);
    if (value instanceof JsonObject link) {
      value = link.optional("/");
    }
    String text = value == null ? "" : value.asText();
    return text.isEmpty() ? null : IpfsLink.cid(text);
  }

  private static String text(JsonObject pin, String name) {
    JsonValue value = pin.optional(name);
    return value == null ? "" : value.asText();
  }

  private static List<String> texts(JsonObject pin, String name) {
    JsonValue value = pin.optional(name);
    return value == null ? List.of() : value.asTexts();
  }

  private static @Nullable Instant time(JsonObject pin, String name) {
    String text = text(pin, name);
    return text.isEmpty() ? null : Rfc3339.parse(text);
  }

  private static long number(JsonObject pin, String name, long otherwise, long min, long max) {
    JsonValue value = pin.optional(name);
    if (value == null) {
      return otherwise;
    }
    long number = value.asLong();
    if (number < min || number > max) {
      throw invalid(value, "a whole number from " + min + " to " + max);
    }
    return number;
  }

  private static ProblemException invalid(JsonValue value, String allowed) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_JSON_MEMBER,
                "A field of the pin has an invalid value.")
            .with("place", value.place())
            .with("allowed", allowed));
  }
}
