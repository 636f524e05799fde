package dev.pinfold.model;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The merged replication factors of a pin's requests in one storage class.
///
/// @param storageClass empty for the requests without a class, which accept every peer
/// @param min at least 1
/// @param max at least 1, or -1 for all eligible peers
public record Requirement(String storageClass, int min, int max) {

  public boolean isEverywhere() {
    return max < 0;
  }

  /// Returns the requirements of a pin. The one without a class is last, because the replicas of
  /// the others can satisfy it.
  public static List<Requirement> of(Pin pin) {
    return of(pin, PlacementNotes.labels(pin));
  }

  /// Returns the requirements of a pin whose labels the caller has already decoded.
  public static List<Requirement> of(Pin pin, Map<RequestId, ClassLabel> labels) {
    if (labels.isEmpty() && pin.requests().size() == 1 && !pin.isReleased()) {
      return List.of(of("", pin.requests().getFirst()));
    }
    Map<String, Requirement> byClass = new TreeMap<>(Comparator.reverseOrder());
    for (RequestRef ref : pin.requests()) {
      if (ref.isActive()) {
        ClassLabel label = labels.get(ref.id());
        String name = label == null ? "" : label.name();
        byClass.merge(name, of(name, ref), Requirement::widest);
      }
    }
    return List.copyOf(byClass.values());
  }

  private static Requirement of(String storageClass, RequestRef ref) {
    boolean everywhere = ref.replicationMin() < 0 || ref.replicationMax() < 0;
    return new Requirement(
        storageClass,
        Math.max(1, ref.replicationMin()),
        everywhere ? -1 : Math.max(1, ref.replicationMax()));
  }

  private Requirement widest(Requirement other) {
    return new Requirement(
        storageClass,
        Math.max(min, other.min),
        isEverywhere() || other.isEverywhere() ? -1 : Math.max(max, other.max));
  }
}
