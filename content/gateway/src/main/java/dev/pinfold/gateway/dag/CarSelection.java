package dev.pinfold.gateway.dag;

import dev.pinfold.model.Cid;

/// The blocks that a CAR file of the trustless gateway contains below the end of its path.
///
/// @param first the first byte of a file in the scope [Scope#ENTITY]
/// @param last its last byte. Negative offsets count from the end
/// @param duplicates whether a block is repeated for each link to it
public record CarSelection(Scope scope, long first, long last, boolean duplicates) {

  /// The values of the parameter `dag-scope`.
  public enum Scope {
    BLOCK,
    ENTITY,
    ALL
  }

  FilePart of(Cid file, long size) {
    long from = first < 0 ? Math.max(0, size + first) : first;
    long end = last < 0 ? Math.max(0, size + last) : last;
    return new FilePart(file, size, Math.min(from, size), Math.min(end, size - 1) + 1);
  }
}
