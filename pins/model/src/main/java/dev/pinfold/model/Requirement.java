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
    Tier hottest = Tier.hottest(pin);
    List<RequestRef> kinds = pin.requests().kinds();
    if (kinds.size() == 1 && !pin.isReleased()) {
      return List.of(of(kinds.getFirst(), hottest));
    }
    Map<String, Requirement> byClass = new TreeMap<>(Comparator.reverseOrder());
    for (RequestRef ref : kinds) {
      if (ref.isActive()) {
        Tier tier = ref.replicationMax() < 0 && ref.tier() == null ? null : hottest;
        byClass.merge(ref.className(), of(ref, tier), Requirement::widest);
      }
    }

    return List.copyOf(byClass.values());
  }

  private static Requirement of(RequestRef ref, @Nullable Tier tier) {
    boolean everywhere = ref.replicationMin() < 0 || ref.replicationMax() < 0;
    return new Requirement(
        ref.className(),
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
