package dev.pinfold.node.denylist;

/// Summarizes a version of a denylist file, so that a truncated successor can be detected.
///
/// @param lastRule the [String#hashCode] of the last rule, without its hints
record Baseline(int rules, int lastRule) {

  static final Baseline NONE = new Baseline(0, 0);

  /// Returns whether `next` has lost its end or most of its rules. Withdrawing a few rules from the
  /// middle, as published lists do, is not a truncation.
  boolean isTruncatedTo(Baseline next) {
    return next.rules < rules && (next.lastRule != lastRule || 2 * next.rules < rules);
  }
}
