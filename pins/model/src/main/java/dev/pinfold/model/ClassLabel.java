package dev.pinfold.model;

/// The storage class of one request. [PlacementNotes] stores it.
///
/// @param inherited whether the request follows its owner's class, as opposed to naming its own
/// @param owner the owner to whom `account` belongs. It is outdated after a hand-over
/// @param account the negative number under which the usage counters track this owner and class;
///     0 until the server has accepted the request
public record ClassLabel(String name, boolean inherited, int owner, int account) {

  /// Returns the label with which a client names a class.
  public static ClassLabel named(String name) {
    return new ClassLabel(name, false, 0, 0);
  }
}
