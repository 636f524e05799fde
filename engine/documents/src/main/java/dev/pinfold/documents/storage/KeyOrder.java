package dev.pinfold.documents.storage;

import dev.pinfold.base.sort.RadixSort;

/// Sorts keys as unsigned bytes.
///
/// @deprecated Use [RadixSort].
@Deprecated
public final class KeyOrder {

  private KeyOrder() {}

  /// Returns the indexes of the keys in ascending key order.
  public static int[] of(byte[][] keys) {
    return RadixSort.order(keys);
  }
}
