package dev.pinfold.pins;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The configuration of a storage class.
///
/// @param tags the tags that a peer must have to store replicas of the class
/// @param replicationMin the default for the requests of the class; 0 for the server's default
/// @param replicationMax the default for the requests of the class; 0 for the server's default
/// @param allocateBy the tags that define failure domains; null for the server's setting
public record StorageClass(
    Map<String, String> tags,
    int replicationMin,
    int replicationMax,
    @Nullable List<String> allocateBy) {

  public StorageClass {
    tags = Collections.unmodifiableSortedMap(new TreeMap<>(tags));
    allocateBy = allocateBy == null ? null : List.copyOf(allocateBy);
  }
}
