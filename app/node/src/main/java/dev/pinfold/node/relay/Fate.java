package dev.pinfold.node.relay;

/// What became of one try of a request.
enum Fate {
  /// The client has its answer, or the broken beginning of one.
  ANSWERED,
  /// Nothing of it was done.
  UNTOUCHED,
  /// It may have been done.
  UNKNOWN
}
