package dev.pinfold.pins.names;

import dev.pinfold.model.Cid;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The results of resolving a tracked name.
///
/// @param target the result of the last successful attempt
/// @param marks the newest record of each IPNS name that the path has led through
/// @param error the error of the last attempt; null if it succeeded
public record Resolution(
    @Nullable Target target,
    List<Mark> marks,
    @Nullable Instant attempted,
    @Nullable Instant succeeded,
    @Nullable NameError error) {

  public static final Resolution NONE = new Resolution(null, List.of(), null, null, null);

  /// The content to which a name points.
  ///
  /// @param path the `/ipfs/` path at the end of the chain of names
  /// @param cid the content at that path
  public record Target(String path, Cid cid) {}

  /// The position of an IPNS record in the order of its name's records.
  ///
  /// @param sequence an unsigned number
  /// @param validity the expiry time, which orders records with the same sequence number
  public record Mark(String name, long sequence, Instant validity) {

    public boolean isOlderThan(Mark other) {
      int order = Long.compareUnsigned(sequence, other.sequence);
      return order < 0 || (order == 0 && validity.isBefore(other.validity));
    }
  }

  public Resolution {
    marks = List.copyOf(marks);
  }
}
