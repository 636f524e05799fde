package dev.pinfold.pins;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Tier;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the IPFS peers for one command. It must return the same result for the same input,
/// because a store may call it again when it retries.
public interface Allocator {

  /// Returns the peers that should hold a pin with a replication factor. Its other peers keep it
  /// until the [#confirmations] justify their release.
  ///
  /// @throws ProblemException `not_enough_peers`, if the demand is strict
  List<String> allocate(Demand demand);

  /// Returns the peers for the requests of one storage class. A maximum of -1 asks for all eligible
  /// peers. The default ignores the constraints.
  default List<String> allocate(Demand demand, Constraints constraints) {
    return demand.max() < 0 ? everyone() : allocate(demand);
  }

  /// Returns the disk space that a new replica of a pin needs; 0 if it is unknown.
  default long bytesOf(Pin pin) {
    return pin.size();
  }

  /// Returns the peer from which this allocator moves a replica, or null.
  default @Nullable String moveSource() {
    return null;
  }

  /// Returns the peer whose running fetch an assignment with this allocator cancels, or null.
  default @Nullable String interruptedPeer() {
    return null;
  }

  /// Returns whether a request or an acknowledgement with this allocator may change the current
  /// pin. Stores evaluate this precondition atomically with the write.
  default boolean appliesTo(Pin pin) {
    return true;
  }

  /// Returns the owners with a byte quota whose requests must not become `pinned` through a request
  /// or an acknowledgement with this allocator before their size is checked.
  default Set<Integer> limitedOwners() {
    return Set.of();
  }

  /// The inputs of an allocation besides its [Demand].
  ///
  /// @param storageClass the class to choose from; empty for all peers
  /// @param bytes the size of the content; 0 if it is unknown
  /// @param hints peers that probably have some of the blocks. Unlike preferred peers, they are
  ///   chosen only if the spread is as good
  /// @param leaving the source of a directed move, or null
  /// @param improving whether to add peers to a pin that has enough, for a better spread or because
  ///   it should be on all peers
  /// @param excused the number of failed peers that do not count towards the limit on substitutes
  /// @param tier the tier to choose from as far as the spread allows, or null
  record Constraints(
      String storageClass,
      long bytes,
      List<String> hints,
      @Nullable String leaving,
      boolean improving,
      int excused,
      @Nullable Tier tier) {

    public static final Constraints NONE = new Constraints("", 0, List.of(), null, true, 0, null);
  }

  /// Peers for a pin that all of them should hold.
  ///
  /// @throws dev.pinfold.base.ProblemException `too_many_peers_for_pin`
  List<String> everyone();

  /// Returns the replicas that can justify the release of others. With null, which is the default,
  /// every peer that [#allocate(Demand)] omits is scheduled to unpin.
  default @Nullable Confirmations confirmations() {
    return null;
  }

  /// The demand of a pin.
  ///
  /// @param current the peers that it is on, the first choice first
  /// @param pinned those of them that hold it
  /// @param failed those of them that have given up
  /// @param min the fewest, at least 1
  /// @param max the most
  /// @param preferred peers to take first
  /// @param strict whether fewer than `min` are a problem
  record Demand(
      List<String> current,
      Set<String> pinned,
      Set<String> failed,
      int min,
      int max,
      List<String> preferred,
      boolean strict) {

    public Demand {
      current = List.copyOf(current);
      pinned = Set.copyOf(pinned);
      failed = Set.copyOf(failed);
      preferred = List.copyOf(preferred);
    }

    /// The same for a pin on these peers.
    public Demand on(List<String> peers) {
      return new Demand(peers, pinned, failed, min, max, preferred, strict);
    }

    /// The same with as many peers as there are.
    public Demand lenient() {
      return new Demand(current, pinned, failed, min, max, preferred, false);
    }
  }

  /// An allocator with the same peers for every pin. Where requests ask for more, the pin keeps
  /// enough of its current peers.
  static Allocator fixed(List<String> peers, List<String> everyone) {
    return new Allocator() {
      @Override
      public List<String> allocate(Demand demand) {
        Set<String> chosen = new LinkedHashSet<>(peers);
        for (String peer : demand.current()) {
          if (chosen.size() < demand.min()) {
            chosen.add(peer);
          }
        }
        return List.copyOf(chosen);
      }

      @Override
      public List<String> everyone() {
        return everyone;
      }
    };
  }
}
