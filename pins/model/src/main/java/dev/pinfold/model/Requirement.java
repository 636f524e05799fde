package dev.pinfold.model;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The merged replication factors of a pin's requests in one storage class.
///
/// @param storageClass empty for the requests without a class, which accept every peer
/// @param min at least 1
/// @param max at least 1, or -1 for all eligible peers
/// @param tier the hottest tier of the pin. It is null if the pin has none, or if a request without
///   a tier asks for all peers of the class
/// @param tierPeersMin the number of peers that the tier needs to satisfy all requests alone
public record Requirement(
    String storageClass, int min, int max, @Nullable Tier tier, int tierPeersMin) {

  public Requirement(String storageClass, int min, int max, @Nullable Tier tier) {
    this(storageClass, min, max, tier, Math.max(min, max));
  }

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
    Tier hottest = Tier.hottest(pin);
    if (labels.isEmpty() && pin.requests().size() == 1 && !pin.isReleased()) {
      return List.of(of("", pin.requests().getFirst(), hottest));
    }
    Map<RequestId, TierLabel> tiers = hottest == null ? Map.of() : PlacementNotes.tiers(pin);
    Map<String, Requirement> byClass = new TreeMap<>(Comparator.reverseOrder());
    for (RequestRef ref : pin.requests()) {
      if (ref.isActive()) {
        ClassLabel label = labels.get(ref.id());
        String name = label == null ? "" : label.name();
        Tier tier = ref.replicationMax() < 0 && !tiers.containsKey(ref.id()) ? null : hottest;
        byClass.merge(name, of(name, ref, tier), Requirement::widest);
      }
    }
    return List.copyOf(byClass.values());
  }

  private static Requirement of(String storageClass, RequestRef ref, @Nullable Tier tier) {
    boolean everywhere = ref.replicationMin() < 0 || ref.replicationMax() < 0;
    return new Requirement(
        storageClass,
        Math.max(1, ref.replicationMin()),
        everywhere ? -1 : Math.max(1, ref.replicationMax()),
        tier);
  }

  private Requirement widest(Requirement other) {
    return new Requirement(
        storageClass,
        Math.max(min, other.min),
        isEverywhere() || other.isEverywhere() ? -1 : Math.max(max, other.max),
        other.tier == null ? null : tier,
        Math.max(tierPeersMin, other.tierPeersMin));
  }
}
