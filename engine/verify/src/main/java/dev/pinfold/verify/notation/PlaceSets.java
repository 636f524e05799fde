package dev.pinfold.verify.notation;

import dev.pinfold.documents.lock.rules.LockMode;
import dev.pinfold.verify.protocol.Action;
import dev.pinfold.verify.protocol.Configuration;
import dev.pinfold.verify.protocol.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Selects the places of a transaction that satisfy a condition.
final class PlaceSets {

  private final Configuration configuration;

  PlaceSets(Configuration configuration) {
    this.configuration = configuration;
  }

  private List<Integer> where(int transaction, Predicate<Place> test) {
    List<Integer> places = new ArrayList<>();
    List<Place> all = configuration.programs().get(transaction).places();
    for (int i = 0; i < all.size(); i++) {
      if (test.test(all.get(i))) {
        places.add(i);
      }
    }
    return places;
  }

  /// Returns the places where the transaction requests a granule.
  ///
  /// @param conversionsOnly whether to include only places where it already holds the granule
  List<Integer> asking(int transaction, int granule, boolean conversionsOnly) {
    return where(
        transaction,
        place ->
            place.action() instanceof Action.Request request
                && request.granule() == granule
                && (!conversionsOnly || request.own() != null));
  }

  /// Returns the places where the transaction has committed.
  List<Integer> committed(int transaction) {
    List<Integer> places = new ArrayList<>();
    for (int i = 0; i < configuration.programs().get(transaction).size(); i++) {
      if (configuration.hasCommitted(transaction, i)) {
        places.add(i);
      }
    }
    return places;
  }

  /// Returns the places where the transaction has finished.
  List<Integer> ended(int transaction) {
    return where(transaction, place -> place.action() instanceof Action.End);
  }

  /// All accesses of others that conflict with one of these.
  long meets(long accesses) {
    long meets = 0;
    for (long rest = accesses; rest != 0; rest &= rest - 1) {
      meets |= configuration.meets()[Long.numberOfTrailingZeros(rest)];
    }
    return meets;
  }

  /// Returns the bit set of modes that are incompatible with a mode under the engine's rules.
  static int clashing(LockMode mode) {
    int modes = 0;
    for (LockMode other : LockMode.values()) {
      if (Configuration.clash(mode, other)) {
        modes |= other.bit();
      }
    }
    return modes;
  }
}
