package dev.pinfold.cql.pins.counts;

import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.usage.PeerBytes;
import dev.pinfold.pins.usage.UsageChange;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Something that is counted, such as an owner's requests.
///
/// @param name the stored name
/// @param size the number of counts: one, or one per status, indexed by status number
public record CountSubject(String name, int size) implements Comparable<CountSubject> {

  private static final String PEER = "peer/";
  private static final String PEER_BYTES = "peer-bytes/";
  private static final String USAGE = "usage/";
  private static final int STATUSES =
      1 + Arrays.stream(PinStatus.values()).mapToInt(PinStatus::number).max().orElseThrow();
  private static final int PLACEMENT_STATUSES =
      1
          + Arrays.stream(PlacementStatus.values())
              .mapToInt(PlacementStatus::number)
              .max()
              .orElseThrow();

  /// The number of digests per subject.
  public static final int DIGESTS = 64;

  /// All pins.
  public static final CountSubject PINS = new CountSubject("pins", 1);

  /// Placements of all peers, by [PlacementStatus].
  public static final CountSubject PLACEMENTS = new CountSubject("placements", PLACEMENT_STATUSES);

  /// The size of all requested content.
  public static final CountSubject BYTES = new CountSubject("bytes", 1);

  /// The current usage of an owner: pins and bytes.
  public static CountSubject usage(int owner) {
    return new CountSubject(USAGE + owner, 2);
  }

  /// The change of an owner's usage on a day, as [UsageChange#values()].
  public static CountSubject usage(int owner, LocalDate day) {
    return new CountSubject("usage-day/" + day + "/" + owner, UsageChange.VALUES);
  }

  /// Returns the subject with this name if it is an owner's current usage, and otherwise null.
  static @Nullable CountSubject usageNamed(String name) {
    return name.startsWith(USAGE) ? new CountSubject(name, 2) : null;
  }

  /// Returns whether this subject counts stored content, which older versions do not maintain.
  public boolean isUsage() {
    return name.startsWith(USAGE) || equals(BYTES);
  }

  /// Placements of one peer, by [PlacementStatus].
  public static CountSubject peer(String peer) {
    return new CountSubject(PEER + peer, PLACEMENT_STATUSES);
  }

  /// The [PeerBytes#values()] of one peer.
  public static CountSubject peerBytes(String peer) {
    return new CountSubject(PEER_BYTES + peer, PeerBytes.VALUES);
  }

  /// Returns whether this is a [#peerBytes] subject, whose errors the server corrects by a recount.
  public boolean isPeerBytes() {
    return name.startsWith(PEER_BYTES);
  }

  /// The digests of [#DIGESTS] consecutive buckets of a peer. A row is rewritten as a whole, so one
  /// row for all buckets would be too large.
  ///
  /// @param bucket any of the buckets
  public static CountSubject digests(String peer, int bucket) {
    return new CountSubject("digest/" + bucket / DIGESTS + "/" + peer, DIGESTS);
  }

  /// Requests of an owner, by [PinStatus].
  public static CountSubject owner(int owner) {
    return new CountSubject("owner/" + owner, STATUSES);
  }

  /// Returns a count's status name followed by a space, or an empty string if it is the only count.
  public String nameOf(int status) {
    if (size == 1) {
      return "";
    }
    if (isUsage()) {
      return status == 0 ? "pins " : "bytes ";
    }
    Enum<?> named = name.startsWith("owner/") ? PinStatus.of(status) : PlacementStatus.of(status);
    return named.name().toLowerCase(Locale.ROOT) + " ";
  }

  boolean isPeer() {
    return name.startsWith(PEER);
  }

  /// The peer of a peer's subject.
  String peer() {
    return name.substring(PEER.length());
  }

  @Override
  public int compareTo(CountSubject other) {
    return name.compareTo(other.name);
  }
}
