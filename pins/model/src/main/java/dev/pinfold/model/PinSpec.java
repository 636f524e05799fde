package dev.pinfold.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The options of a pin request: those of IPFS Cluster, plus tags and a priority.
///
/// @param type the IPFS Cluster pin type
/// @param replicationMin the minimum number of copies: 0 for the server's default, -1 for all peers
/// @param replicationMax the target number of copies: 0 for the server's default, -1 for all peers
/// @param shardSize the shard size in bytes of content that IPFS Cluster sharded; only stored and
///     returned
/// @param userAllocations the preferred peers. Entries that start with `@` are reserved for the
///     storage class and other notes of the server
/// @param expireAt when the request expires; null for never
/// @param pinUpdate the CID of an earlier version that shares blocks with this one
/// @param origins multiaddresses of nodes that provide the content
/// @param maxDepth the depth to pin: -1 for the whole DAG, 0 for the root only
/// @param reference the related CID, for the pin types of sharded content
/// @param tags labels for grouping and filtering pins
public record PinSpec(
    PinType type,
    String name,
    PinMode mode,
    int replicationMin,
    int replicationMax,
    long shardSize,
    List<String> userAllocations,
    @Nullable Instant expireAt,
    SortedMap<String, String> metadata,
    @Nullable Cid pinUpdate,
    List<String> origins,
    int maxDepth,
    @Nullable Cid reference,
    SortedSet<String> tags,
    Priority priority) {

  /// Nothing but defaults.
  public static final PinSpec DEFAULT = new Builder().build();

  public PinSpec {
    userAllocations = List.copyOf(userAllocations);
    origins = List.copyOf(origins);
    // Most pins have none, and lists of pins are long.
    metadata =
        metadata.isEmpty()
            ? Collections.emptySortedMap()
            : Collections.unmodifiableSortedMap(new TreeMap<>(metadata));
    tags =
        tags.isEmpty()
            ? Collections.emptySortedSet()
            : Collections.unmodifiableSortedSet(new TreeSet<>(tags));
  }

  /// How many characters its name, metadata and origins have together: what makes it large, if it
  /// is.
  public int textLength() {
    int length = name.length();
    for (Map.Entry<String, String> entry : metadata.entrySet()) {
      length += entry.getKey().length() + entry.getValue().length();
    }
    for (String origin : origins) {
      length += origin.length();
    }
    return length;
  }

  /// Estimates the memory that its variable parts take on the heap.
  public int heapBytes() {
    return textLength()
        + 128 * (metadata.size() + origins.size() + tags.size() + userAllocations.size());
  }

  /// Returns a copy of limited size, without metadata and with at most 16,000 characters of
  /// origins.
  public PinSpec abridged() {
    List<String> kept = new ArrayList<>();
    int chars = 0;
    for (String origin : origins) {
      chars += origin.length();
      if (chars <= 16_000) {
        kept.add(origin);
      }
    }
    return metadata.isEmpty() && kept.size() == origins.size()
        ? this
        : toBuilder().metadata(Map.of()).origins(kept).build();
  }

  public Builder toBuilder() {
    return new Builder(this);
  }

  /// Gathers what differs from the defaults. Used by one thread.
  public static final class Builder {
    private PinType type = PinType.DATA;
    private String name = "";
    private PinMode mode = PinMode.RECURSIVE;
    private int replicationMin;
    private int replicationMax;
    private long shardSize;
    private List<String> userAllocations = List.of();
    private @Nullable Instant expireAt;
    private SortedMap<String, String> metadata = Collections.emptySortedMap();
    private @Nullable Cid pinUpdate;
    private List<String> origins = List.of();
    private int maxDepth = -1;
    private @Nullable Cid reference;
    private SortedSet<String> tags = Collections.emptySortedSet();
    private Priority priority = Priority.NORMAL;

    public Builder() {}

    private Builder(PinSpec spec) {
      type = spec.type;
      name = spec.name;
      mode = spec.mode;
      replicationMin = spec.replicationMin;
      replicationMax = spec.replicationMax;
      shardSize = spec.shardSize;
      userAllocations = spec.userAllocations;
      expireAt = spec.expireAt;
      metadata = spec.metadata;
      pinUpdate = spec.pinUpdate;
      origins = spec.origins;
      maxDepth = spec.maxDepth;
      reference = spec.reference;
      tags = spec.tags;
      priority = spec.priority;
    }

    public Builder type(PinType value) {
      type = value;
      return this;
    }

    public Builder name(String value) {
      name = value;
      return this;
    }

    /// Sets the depth that goes with the mode, too.
    public Builder mode(PinMode value) {
      mode = value;
      maxDepth = value == PinMode.DIRECT ? 0 : -1;
      return this;
    }

    public Builder replication(int min, int max) {
      replicationMin = min;
      replicationMax = max;
      return this;
    }

    public Builder shardSize(long value) {
      shardSize = value;
      return this;
    }

    public Builder userAllocations(List<String> value) {
      userAllocations = value;
      return this;
    }

    public Builder expireAt(@Nullable Instant value) {
      expireAt = value;
      return this;
    }

    public Builder metadata(Map<String, String> value) {
      metadata = new TreeMap<>(value);
      return this;
    }

    public Builder pinUpdate(@Nullable Cid value) {
      pinUpdate = value;
      return this;
    }

    public Builder origins(List<String> value) {
      origins = value;
      return this;
    }

    public Builder maxDepth(int value) {
      maxDepth = value;
      return this;
    }

    public Builder reference(@Nullable Cid value) {
      reference = value;
      return this;
    }

    public Builder tags(Collection<String> value) {
      tags = new TreeSet<>(value);
      return this;
    }

    public Builder priority(Priority value) {
      priority = value;
      return this;
    }

    public PinSpec build() {
      return new PinSpec(
          type,
          name,
          mode,
          replicationMin,
          replicationMax,
          shardSize,
          userAllocations,
          expireAt,
          metadata,
          pinUpdate,
          origins,
          maxDepth,
          reference,
          tags,
          priority);
    }
  }
}
