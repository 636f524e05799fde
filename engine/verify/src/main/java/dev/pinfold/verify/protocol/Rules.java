package dev.pinfold.verify.protocol;

import dev.pinfold.documents.lock.rules.LockMode;
import dev.pinfold.documents.lock.rules.WaitRules;
import dev.pinfold.documents.lock.rules.WaitRules.Decision;

/// The locking rules for all transactions of a configuration. [#ENGINE] delegates to the engine's
/// own classes, and each mutant changes one rule.
public record Rules(
    Admits admits,
    Decides decides,
    boolean queuesFairly,
    boolean conversionsFirst,
    boolean conversionsWound,
    boolean keepsAges,
    boolean woundsArrive) {

  /// Whether a held mode admits a requested one.
  public interface Admits {
    boolean admits(LockMode held, LockMode requested);
  }

  /// Decides how to handle a blocked request.
  public interface Decides {
    Decision decide(boolean wounded, boolean inOrder, long age, long oldestInTheWay);
  }

  /// The engine's rules.
  public static final Rules ENGINE =
      new Rules(LockMode::admits, WaitRules::decide, true, true, true, true, true);

  /// The held modes that do not admit a requested one, as a set of bits.
  public int deniedBy(LockMode requested) {
    int denied = 0;
    for (LockMode held : LockMode.values()) {
      if (!admits.admits(held, requested)) {
        denied |= held.bit();
      }
    }
    return denied;
  }

  /// Returns the decision for a blocked request, given whether it is older than all its blockers.
  public Decision decide(boolean inOrder, boolean oldest) {
    return decides.decide(false, inOrder, 1, oldest ? 2 : 0);
  }

  /// Whether a request is granted while others wait ahead of it, if the holders admit it.
  public boolean isGranted(boolean othersAhead) {
    return !queuesFairly || WaitRules.isGranted(LockMode.IS, 0, othersAhead ? 1 : 0);
  }

  public Rules admitting(Admits other) {
    return new Rules(
        other, decides, queuesFairly, conversionsFirst, conversionsWound, keepsAges, woundsArrive);
  }

  public Rules deciding(Decides other) {
    return new Rules(
        admits, other, queuesFairly, conversionsFirst, conversionsWound, keepsAges, woundsArrive);
  }

  /// Returns rules in which new requests overtake waiters.
  public Rules barging() {
    return new Rules(
        admits, decides, false, conversionsFirst, conversionsWound, keepsAges, woundsArrive);
  }

  /// Returns rules without the conversion rule.
  public Rules conversionsWoundNobody() {
    return new Rules(
        admits, decides, queuesFairly, conversionsFirst, false, keepsAges, woundsArrive);
  }

  /// Returns rules in which each attempt gets a new age.
  public Rules losingAges() {
    return new Rules(
        admits, decides, queuesFairly, conversionsFirst, conversionsWound, false, woundsArrive);
  }

  /// Returns rules in which wounds are never delivered.
  public Rules losingWounds() {
    return new Rules(
        admits, decides, queuesFairly, conversionsFirst, conversionsWound, keepsAges, false);
  }
}
