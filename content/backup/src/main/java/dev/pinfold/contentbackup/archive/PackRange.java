package dev.pinfold.contentbackup.archive;

import dev.pinfold.pins.KeyRange;
import java.util.HexFormat;
import java.util.List;

/// The packs whose ids start with the bits of a [KeyRange]. One server syncs, reviews and samples
/// them.
record PackRange(KeyRange keys) {
  /// A range has at least one folder.
  static final int LEVEL_MAX = Integer.numberOfTrailingZeros(PackStore.FOLDERS);

  int firstFolder() {
    return keys.index() << (LEVEL_MAX - keys.level());
  }

  int endFolder() {
    return (keys.index() + 1) << (LEVEL_MAX - keys.level());
  }

  /// Returns a text that sorts before the ids of the range, and after all lower ones.
  String start() {
    return PackStore.folder(firstFolder());
  }

  boolean contains(String pack) {
    int folder = HexFormat.fromHexDigits(pack, 0, 2);
    return firstFolder() <= folder && folder < endFolder();
  }

  /// Returns the range's next packs in the order of their ids.
  ///
  /// @param after empty for the first ones
  List<ContentIndex.Pack> packs(ContentIndex index, String after, int max) {
    return index.packs(after.isEmpty() ? start() : after, max).stream()
        .filter(pack -> contains(pack.id()))
        .toList();
  }
}
