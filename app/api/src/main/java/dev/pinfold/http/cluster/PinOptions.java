package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Query;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.fields.ExtensionFilter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.GoDuration;
import dev.pinfold.model.Multiaddr;
import dev.pinfold.model.PeerId;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Priority;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.Wish;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses pin options from a query. Unknown parameters are ignored, as in IPFS Cluster.
final class PinOptions {

  private static final Duration EXPIRE_IN_MIN = Duration.ofSeconds(1);

  private final Query query;
  private final Clock clock;
  private final Predicate<String> isPeer;

  private PinOptions(Query query, Clock clock, Predicate<String> isPeer) {
    this.isPeer = isPeer;
    this.query = query;
    this.clock = clock;
  }

  /// @param isPeer tests whether a peer is registered. An agent can have an ID that is not a libp2p
  ///   one
  /// @throws dev.pinfold.http.error.FailureException 400 with the cluster's message
  static PinSpec read(Query query, Clock clock, Predicate<String> isPeer) {
    return new PinOptions(query, clock, isPeer).spec();
  }

  /// Returns the request for a pin with these options. An update from a CID to itself is a plain
  /// pin.
  static Wish wish(Cid cid, PinSpec spec) {
    Cid from = spec.pinUpdate();
    boolean itself = from != null && from.equals(cid);
    return Wish.of(cid, itself ? spec.toBuilder().pinUpdate(null).build() : spec, true);
  }

  /// Rejects the options with which a tenant would use more of the fleet than it pays for.
  static void checkForTenant(PinSpec spec, Priority highest) {
    if (spec.replicationMin() != 0
        || spec.replicationMax() != 0
        || !spec.userAllocations().isEmpty()
        || (spec.priority() != Priority.NORMAL && spec.priority().compareTo(highest) < 0)) {
      throw Failure.of(
              403,
              ErrorCodes.NOT_FOR_OWNERS,
              "Only users in cluster.operators can set replication factors, allocations, or a"
                  + " priority above pinning.highest-priority.")
          .raise();
    }
  }

  private PinSpec spec() {
    int both = integer("replication", 0);
    boolean given = !query.first("replication", "").isEmpty();
    Map<String, String> metadata = query.withPrefix("meta-");
    PinSpec.Builder spec =
        new PinSpec.Builder()
            .name(query.first("name", ""))
            .mode(PinMode.of(query.first("mode", "")))
            .replication(
                given ? both : integer("replication-min", 0),
                given ? both : integer("replication-max", 0))
            .shardSize(shardSize())
            .userAllocations(userAllocations())
            .expireAt(expireAt())
            .metadata(metadata)
            .pinUpdate(pinUpdate())
            .origins(origins());
    ExtensionFields.read(query, spec, PinOptions::invalid);
    return spec.build();
  }

  private int integer(String name, int otherwise) {
    String text = query.first(name, "");
    if (text.isEmpty()) {
      return otherwise;
    }
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException _) {
      throw invalid(name);
    }
  }

  private long shardSize() {
    String text = query.first("shard-size", "");
    if (text.isEmpty()) {
      return 0;
    }
    try {
      long size = Long.parseLong(text);
      if (size >= 0) {
        return size;
      }
    } catch (NumberFormatException _) {
      // Reported below, like a negative size.
    }
    throw bad(ErrorCodes.INVALID_PARAMETER, "parameter shard_size is invalid");
  }

  private List<String> userAllocations() {
    List<String> peers = new ArrayList<>();
    for (String part : query.first("user-allocations", "").split(",", -1)) {
      try {
        if (!part.isEmpty()) {
          peers.add(isPeer.test(part) ? part : PeerId.parse(part).toString());
        }
      } catch (ProblemException _) {
        // The cluster leaves out invalid peer ids.
      }
    }
    return peers;
  }

  private @Nullable Instant expireAt() {
    String at = query.first("expire-at", "");
    String in = query.first("expire-in", "");
    if (!at.isEmpty()) {
      try {
        Instant time = Rfc3339.parse(at);
        return time.equals(Rfc3339.ZERO) ? null : time;
      } catch (ProblemException e) {
        throw bad(ErrorCodes.INVALID_TIME, "expire-at cannot be parsed: " + e.problem().message());
      }
    }
    if (in.isEmpty()) {
      return null;
    }
    Duration duration;
    try {
      duration = GoDuration.parse(in);
    } catch (ProblemException e) {
      throw bad(
          ErrorCodes.INVALID_DURATION, "expire-in cannot be parsed: " + e.problem().message());
    }
    if (duration.compareTo(EXPIRE_IN_MIN) < 0) {
      throw bad(ErrorCodes.INVALID_DURATION, "expire-in duration too short");
    }
    return clock.instant().plus(duration);
  }

  private @Nullable Cid pinUpdate() {
    String text = query.first("pin-update", "");
    if (text.isEmpty()) {
      return null;
    }
    try {
      return Cid.parse(text);
    } catch (ProblemException e) {
      throw bad(
          ErrorCodes.INVALID_CID,
          "error decoding update option parameter: invalid cid: " + e.problem().message());
    }
  }

  private List<String> origins() {
    List<String> origins = new ArrayList<>();
    for (String part : query.first("origins", "").split(",", -1)) {
      if (part.isEmpty()) {
        continue;
      }
      Multiaddr address;
      try {
        address = Multiaddr.parse(part);
      } catch (ProblemException e) {
        throw bad(
            ErrorCodes.INVALID_MULTIADDR, "error decoding multiaddress: " + e.problem().message());
      }
      if (!address.hasPeerId()) {
        throw bad(ErrorCodes.INVALID_MULTIADDR, "multiaddress does not contain peer ID: " + part);
      }
      origins.add(address.toString());
    }
    return origins;
  }

  /// Parses the filter of a pin list.
  ///
  /// @throws dev.pinfold.http.error.FailureException 400, naming the invalid parameter
  static ExtensionFilter filter(Query query) {
    return ExtensionFilter.read(new FilterParameters(query));
  }

  private record FilterParameters(Query query) implements ExtensionFilter.Source {
    @Override
    public List<String> repeated(String name, int max) {
      List<String> values = query.all(name).stream().distinct().toList();
      if (values.size() > max) {
        throw bad(ErrorCodes.INVALID_PARAMETER, "too many " + name + " parameters");
      }
      return values;
    }

    @Override
    public List<String> choices(String name, int possible) {
      return query.all(name).stream().flatMap(list -> Stream.of(list.split(",", -1))).toList();
    }

    @Override
    public RuntimeException invalid(String name, String found, List<String> allowed) {
      return PinOptions.invalid(name);
    }
  }

  private static RuntimeException invalid(String name) {
    return bad(ErrorCodes.INVALID_PARAMETER, "parameter " + name + " invalid");
  }

  private static RuntimeException bad(String code, String message) {
    return Failure.of(400, code, message).raise();
  }
}
