package dev.pinfold.documents;

import dev.pinfold.documents.storage.SlotHash;
import java.util.List;

/// The homes of a sharded cluster. Another cluster with the same layout stores every document of a
/// home in the same region.
///
/// @param hash the slot hash, which maps the issued hash tags to the slots of their homes
public record HomeLayout(SlotHash hash, List<Entry> homes) {
  /// A home, its region and the first of its slots.
  public record Entry(String name, String region, int firstSlot) {}

  public HomeLayout {
    homes = List.copyOf(homes);
  }
}
