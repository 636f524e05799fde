package dev.pinfold.pins.names;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.records.AsText;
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
    @AsText @Nullable Instant attempted,
    @AsText @Nullable Instant succeeded,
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
  public record Mark(String name, long sequence, @AsText Instant validity) {

    @JsonCreator
    static Mark parse(
        @JsonProperty("name") String name,
        @JsonProperty("sequence") String sequence,
        @JsonProperty("validity") Instant validity) {
      return new Mark(name, Long.parseUnsignedLong(sequence), validity);
    }

    @JsonProperty("sequence")
    String sequenceText() {
      return Long.toUnsignedString(sequence);
    }

    public boolean isOlderThan(Mark other) {
      int order = Long.compareUnsigned(sequence, other.sequence);
      return order < 0 || (order == 0 && validity.isBefore(other.validity));
    }
  }

  public Resolution {
    marks = List.copyOf(marks);
  }
}
