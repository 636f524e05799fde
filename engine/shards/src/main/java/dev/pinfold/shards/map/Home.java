package dev.pinfold.shards.map;

/// A permanent range of slots whose replicas are all stored in one region.
///
/// @param firstSlot a multiple of [#SLOTS]
/// @param ready whether the slots have had their own shards in the region, so that hash tags can be
///     issued. It stays true while the home moves to another region
public record Home(String name, String region, int firstSlot, boolean ready) {
  /// The number of slots in a home, which limits its number of shards.
  public static final int SLOTS = 1 << 16;

  public Slots slots() {
    return new Slots(firstSlot, firstSlot + SLOTS);
  }
}
