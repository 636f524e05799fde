package dev.pinfold.pins;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Placement;
import dev.pinfold.model.RequestId;
import java.time.Instant;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A change to the requests or placements of one pin. A store applies it atomically.
public sealed interface Command {

  /// The pin that it changes.
  Cid cid();

  /// Makes a request, or changes the one that the owner has.
  ///
  /// @param id of the request, if one is made; with `expectedVersion`, that of an unkeyed one to
  ///   change
  /// @param keyed whether the owner has one such request on the CID, which this changes if it is
  ///   there
  /// @param created as the client says it
  /// @param expectedVersion of the request that is to be changed; null for any, or none
  record Want(
      Cid cid,
      RequestId id,
      boolean keyed,
      PinSpec spec,
      Instant created,
      Allocator allocator,
      @Nullable Long expectedVersion)
      implements Command {}

  /// Unpins: removes a request.
  ///
  /// @param owner of the request
  /// @param id of the request; null for the owner's keyed one
  /// @param expiredBy if given, only if the request expires at this time or before
  record Release(
      Cid cid,
      int owner,
      @Nullable RequestId id,
      Allocator allocator,
      @Nullable Long expectedVersion,
      @Nullable Instant expiredBy)
      implements Command {}

  /// Makes a request another owner's: with another id, and otherwise as it is. It is the one that
  /// the cluster API changes only if the new owner has no such request on the CID.
  ///
  /// @param id of the request, which [RequestId#of(int)] makes that of the new owner
  /// @param to the number of the new owner
  record HandOver(Cid cid, RequestId id, int to) implements Command {}

  /// Allocates the peers again.
  ///
  /// @param without a removed peer, which will never acknowledge: its placement is dropped; null
  ///   for none
  /// @param expectedVersion of the pin; null for any
  record Assign(
      Cid cid, Allocator allocator, @Nullable String without, @Nullable Long expectedVersion)
      implements Command {}

  /// A peer's report on its assignment.
  ///
  /// @param epoch of the assignment
  /// @param error the reason for a failure, or with `PINNING` what the peer is waiting for; else
  ///   empty
  /// @param size of the content in bytes; 0 if unknown
  /// @param allocator for what follows from it: another peer where one has given up, fewer where
  ///   there are too many; null to leave that
  record Acknowledge(
      Cid cid,
      String peer,
      long epoch,
      Observation observation,
      String error,
      long size,
      @Nullable Allocator allocator,
      Findings findings)
      implements Command {

    public Acknowledge(
        Cid cid,
        String peer,
        long epoch,
        Observation observation,
        String error,
        long size,
        @Nullable Allocator allocator) {
      this(cid, peer, epoch, observation, error, size, allocator, Findings.NONE);
    }

    public Acknowledge(
        Cid cid, String peer, long epoch, Observation observation, String error, long size) {
      this(cid, peer, epoch, observation, error, size, null);
    }

    public Acknowledge with(Allocator chosen) {
      return new Acknowledge(cid, peer, epoch, observation, error, size, chosen, findings);
    }

    /// Returns whether this report completed a pin, as opposed to adding the size later.
    ///
    /// @param after the pin after the command was applied
    public boolean hasJustPinned(Pin after) {
      Placement placement = after.placements().get(peer);
      return observation == Observation.PINNED
          && !peer.isEmpty()
          && (size == 0 || placement == null || placement.observed().equals(after.updated()));
    }
  }

  /// Observations that a peer can report of an assignment.
  enum Observation {
    PINNING,
    PINNED,
    FAILED,
    UNPINNING,
    UNPINNED
  }

  /// Retries failed placements.
  ///
  /// @param peer where; null for everywhere
  /// @param owners selects the owners whose failed requests wait again; null for all
  record Recover(Cid cid, @Nullable String peer, @Nullable IntPredicate owners) implements Command {
    public Recover(Cid cid, @Nullable String peer) {
      this(cid, peer, null);
    }
  }

  /// The result of a check of what a peer holds, whatever it reported before.
  ///
  /// @param allocator as for [Acknowledge]
  record Verify(
      Cid cid, String peer, boolean held, @Nullable Allocator allocator, Findings findings)
      implements Command {

    public Verify(Cid cid, String peer, boolean held, @Nullable Allocator allocator) {
      this(cid, peer, held, allocator, Findings.NONE);
    }

    public Verify(Cid cid, String peer, boolean held) {
      this(cid, peer, held, null);
    }

    public Verify with(Allocator chosen) {
      return new Verify(cid, peer, held, chosen, findings);
    }
  }
}
