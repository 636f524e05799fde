package dev.pinfold.model;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A set of peers with similar storage, from the fastest to the cheapest. The words are stored.
public enum Tier {
  HOT,
  WARM,
  COLD;

  /// The tag with which a peer declares its tier.
  public static final String TAG = "tier";

  public static final List<String> WORDS = Stream.of(values()).map(Tier::word).toList();

  private final String word = name().toLowerCase(Locale.ROOT);

  public String word() {
    return word;
  }

  public static Optional<Tier> of(String word) {
    int index = WORDS.indexOf(word);
    return index < 0 ? Optional.empty() : Optional.of(values()[index]);
  }

  public boolean isHotterThan(Tier other) {
    return compareTo(other) < 0;
  }

  /// Returns the hottest tier of a pin's active requests, or null if none has a tier.
  public static @Nullable Tier hottest(Pin pin) {
    Tier hottest = null;
    for (RequestRef ref : pin.requests().kinds()) {
      TierLabel label = ref.tier();
      if (label != null
          && ref.isActive()
          && (hottest == null || label.tier().isHotterThan(hottest))) {
        hottest = label.tier();
      }
    }
    return hottest;
  }
}
