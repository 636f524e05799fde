package dev.pinfold.agent.protocol;

import java.util.List;

/// The server's summary of a peer's placements.
///
/// @param sums the digest of each bucket, see [dev.pinfold.model.PinDigests]
/// @param queued the number of placements that wait to be pinned
public record Digests(List<Long> sums, long queued) {

  public Digests {
    sums = List.copyOf(sums);
  }
}
