package dev.pinfold.pins.allocation;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.rules.PlacementRules;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Adapts an allocator to the circumstances of one command.
public final class Allocators {

  private Allocators() {}

  private abstract static class Adapter implements Allocator {
    private final Allocator delegate;

    Adapter(Allocator delegate) {
      this.delegate = delegate;
    }

    @Override
    public List<String> allocate(Demand demand, Constraints constraints) {
      return delegate.allocate(demand, constraints);
    }

    @Override
    public List<String> allocate(Demand demand) {
      return allocate(demand, Constraints.NONE);
    }

    @Override
    public @Nullable Confirmations confirmations() {
      return delegate.confirmations();
    }

    @Override
    public List<String> everyone() {
      return delegate.everyone();
    }

    @Override
    public long bytesOf(Pin pin) {
      return delegate.bytesOf(pin);
    }

    @Override
    public boolean appliesTo(Pin pin) {
      return delegate.appliesTo(pin);
    }

    @Override
    public Set<Integer> limitedOwners() {
      return delegate.limitedOwners();
    }
  }

  /// Sets the [owners with a byte quota][Allocator#limitedOwners].
  public static Allocator limiting(Allocator allocator, Set<Integer> owners) {
    return new Adapter(allocator) {
      @Override
      public Set<Integer> limitedOwners() {
        return owners;
      }
    };
  }

  /// Adds a [precondition][Allocator#appliesTo].
  public static Allocator requiring(Allocator allocator, Predicate<Pin> precondition) {
    return new Adapter(allocator) {
      @Override
      public boolean appliesTo(Pin pin) {
        return precondition.test(pin) && allocator.appliesTo(pin);
      }
    };
  }

  /// Favors the peers that already have some of the blocks, as far as the spread allows.
  public static Allocator preferring(Allocator allocator, List<String> holders) {
    return new Adapter(allocator) {
      @Override
      public List<String> allocate(Demand demand, Constraints given) {
        // A hint would outrank the source of a running move.
        return allocator.allocate(
            demand, given.leaving() == null ? hinting(given, holders) : given);
      }
    };
  }

  private static Allocator.Constraints hinting(Allocator.Constraints given, List<String> hints) {
    return new Allocator.Constraints(
        given.storageClass(),
        given.bytes(),
        hints,
        given.leaving(),
        given.improving(),
        given.excused(),
        given.tier());
  }

  /// Adds a peer that has the content already, whether or not it is needed.
  public static Allocator including(Allocator allocator, String holder) {
    return new Adapter(allocator) {
      @Override
      public List<String> allocate(Demand demand, Constraints given) {
        Set<String> peers = new LinkedHashSet<>(demand.current());
        peers.add(holder);
        return List.copyOf(peers);
      }
    };
  }

  /// Allocates as if the peers that are down had no placements, and keeps those placements too.
  public static Allocator substituting(Allocator allocator) {
    Confirmations confirmations = Objects.requireNonNull(allocator.confirmations());
    return new Adapter(allocator) {
      @Override
      public List<String> allocate(Demand demand, Constraints given) {
        List<String> live = demand.current().stream().filter(confirmations::isLive).toList();
        Set<String> peers = new LinkedHashSet<>(allocator.allocate(demand.on(live), given));
        peers.addAll(demand.current());
        return List.copyOf(peers);
      }
    };
  }

  /// Allocates for content whose size is known before the pin records it.
  public static Allocator sized(Allocator allocator, long bytes) {
    return new Adapter(allocator) {
      @Override
      public long bytesOf(Pin pin) {
        return Math.max(bytes, allocator.bytesOf(pin));
      }
    };
  }

  /// Moves one replica; check it with [#mayMove] first. The pin records the source, so that later
  /// allocations complete the move.
  public static Allocator moving(Allocator allocator, String from, String to) {
    return new Adapter(allocator) {
      @Override
      public List<String> allocate(Demand demand, Constraints given) {
        return allocator.allocate(demand, hinting(given, List.of(to)));
      }

      @Override
      public String moveSource() {
        return from;
      }
    };
  }

  /// Cancels a peer's fetch and queues it again, without changing the pin's peers.
  public static Allocator interrupting(Allocator allocator, String peer) {
    return new Adapter(allocator) {

      @Override
      public String interruptedPeer() {
        return peer;
      }
    };
  }

  /// Returns whether [#moving] would replace exactly this replica. It does not if the content does
  /// not fit, or if the move conflicts with a class, a preference, the spread or another move.
  public static boolean mayMove(Candidates candidates, Pin pin, String from, String to) {
    if (PlacementNotes.leaving(pin) != null || pin.placements().containsKey(to)) {
      return false;
    }
    Pin after =
        PlacementRules.preview(
            pin, moving(new BalancedAllocator(candidates, _ -> false, true), from, to));
    return from.equals(PlacementNotes.leaving(after))
        && after.allocations().contains(to)
        && after.allocations().size() == pin.allocations().size() + 1;
  }

  /// Allocates as many peers as there are, even fewer than the minimum.
  public static Allocator lenient(Allocator allocator) {
    return new Adapter(allocator) {
      @Override
      public List<String> allocate(Demand demand, Constraints constraints) {
        return allocator.allocate(demand.lenient(), constraints);
      }
    };
  }

  /// Takes the peers that a pin had elsewhere for its own if it has none here, also those that are
  /// not known yet.
  ///
  /// @param moving whether those peers also replace the ones that the pin has here
  /// @param fleet supplies the current peers
  public static Allocator importing(
      Allocator allocator, List<String> holders, boolean moving, Supplier<Candidates> fleet) {
    return new Adapter(allocator) {
      @Override
      public List<String> allocate(Demand demand, Constraints constraints) {
        Demand here = demand.lenient();
        if (holders.isEmpty() || here.max() < 0 || !(moving || here.current().isEmpty())) {
          return allocator.allocate(here, constraints);
        }
        Set<String> peers =
            new LinkedHashSet<>(
                allocator.allocate(awaiting(here.on(holders), fleet.get()), constraints));
        // A holder that is not chosen remains a source until its replica has been copied.
        for (String holder : holders) {
          if (holders.stream().filter(peers::contains).count() < here.max()) {
            peers.add(holder);
          }
        }
        return List.copyOf(peers);
      }

      @Override
      public @Nullable Confirmations confirmations() {
        // The other system has already moved the content.
        return moving && !holders.isEmpty() ? null : allocator.confirmations();
      }
    };
  }

  /// Leaves room for the holders that have not joined yet, if the others reach the minimum.
  private static Allocator.Demand awaiting(Allocator.Demand demand, Candidates fleet) {
    List<String> joined =
        demand.current().stream().filter(fleet.topology().nodes()::containsKey).toList();
    int awaited = demand.current().size() - joined.size();
    if (awaited == 0 || joined.stream().filter(fleet::isKept).count() < demand.min()) {
      return demand;
    }
    return new Allocator.Demand(
        joined,
        demand.pinned(),
        demand.failed(),
        demand.min(),
        Math.min(demand.max(), Math.max(joined.size(), demand.max() - awaited)),
        demand.preferred(),
        demand.strict());
  }
}
