package dev.pinfold.documents.lock.rules;

/// A set of locks, each granule once, in the global lock order: a plan, or the locks that a
/// transaction holds.
public interface LockSet {

  int size();

  /// The granule at an index, from 0.
  Granule granule(int at);

  /// The mode at an index.
  LockMode mode(int at);

  /// The index of the last granule that is not greater than `granule`, or -1.
  default int floor(Granule granule) {
    return floor(granule, granule.length());
  }

  private int floor(Granule granule, int length) {
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (granule(middle).compareToStart(granule, length) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /// Returns whether these locks imply one on `granule`, by a lock on it or on an ancestor.
  default boolean gives(Granule granule, LockMode mode) {
    // An ancestor that is in the set is a prefix of all between it and the granule. So each floor
    // that is not an ancestor bounds the length of those that can still come.
    int length = granule.length();
    while (length >= Granule.COLLECTION_LENGTH) {
      int at = floor(granule, length);
      if (at < 0) {
        return false;
      }
      Granule found = granule(at);
      int common = found.common(granule);
      if (common < found.length()) {
        length = common;
      } else if (common == granule.length() ? mode(at).covers(mode) : mode(at).coversBelow(mode)) {
        return true;
      } else {
        length = common - 1;
      }
    }
    return false;
  }

  /// Returns whether these locks imply all of `wanted`.
  default boolean covers(LockSet wanted) {
    for (int i = 0; i < wanted.size(); i++) {
      if (!gives(wanted.granule(i), wanted.mode(i))) {
        return false;
      }
    }
    return true;
  }
}
