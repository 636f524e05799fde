package dev.pinfold.model;

import java.util.Arrays;
import java.util.Optional;

/// The pin types of IPFS Cluster. Users create only [#DATA] pins; the other types describe content
/// that IPFS Cluster has sharded.
public enum PinType {
  /// Content itself.
  DATA("pin"),
  /// Points to a [#CLUSTER_DAG].
  META("meta-pin"),
  /// The root that links the shards of some content.
  CLUSTER_DAG("clusterdag-pin"),
  /// One shard of some content.
  SHARD("shard-pin");

  private final String word;

  PinType(String word) {
    this.word = word;
  }

  /// Its name on the wire.
  public String word() {
    return word;
  }

  /// The type of that name on the wire.
  public static Optional<PinType> of(String word) {
    return Arrays.stream(values()).filter(type -> type.word.equals(word)).findFirst();
  }
}
