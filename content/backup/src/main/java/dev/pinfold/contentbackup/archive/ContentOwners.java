package dev.pinfold.contentbackup.archive;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.service.Owners;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// The owners that have had a pin's content. They are recorded by name, because a manifest outlives
/// the store that numbers them.
///
/// @param names the most recent first; with the suffix `:direct` if the owner had only the root
/// block
public record ContentOwners(List<String> names) {

  /// No owner.
  public static final ContentOwners NONE = new ContentOwners(List.of());

  private static final String DIRECT = ":direct";
  private static final int INDEXED_MAX = 1_000;

  /// Keeps a manifest of 1,000 pins below 1 MiB. The index records any further owners.
  private static final int LISTED_MAX = 8;

  /// Returns the owners of a pin's requests if a peer has the content, even a peer that is down.
  public static ContentOwners of(Pin pin, Owners owners) {
    return isStored(pin) ? new ContentOwners(requesters(pin, owners).toList()) : NONE;
  }

  static boolean isStored(Pin pin) {
    return pin.placements().values().stream()
        .anyMatch(placement -> placement.status() == PlacementStatus.PINNED);
  }

  private static Stream<String> requesters(Pin pin, Owners owners) {
    return pin.requests().stream()
        .filter(RequestRef::isActive)
        .map(
            request ->
                owners.nameOf(request.id().payer())
                    + (request.mode() == PinMode.DIRECT ? DIRECT : ""))
        // The placeholder of a removed owner has a space.
        .filter(name -> !name.contains(" "))
        .distinct();
  }

  /// Returns whether one of the pin's requests has an owner that has had all that the pin needs.
  boolean permit(Pin pin, Owners owners) {
    return requesters(pin, owners)
        .map(name -> name.replace(DIRECT, ""))
        .anyMatch(name -> includes(name, pin.mode()));
  }

  /// Returns whether an owner has had the content of a pin with this mode.
  public boolean includes(String owner, PinMode mode) {
    return names.contains(owner) || (mode == PinMode.DIRECT && names.contains(owner + DIRECT));
  }

  /// Adds more recent owners. Returns an equal value if all of them are recorded already.
  ContentOwners with(ContentOwners recent) {
    List<String> added = recent.names.stream().limit(INDEXED_MAX).toList();
    return names.containsAll(added)
        ? this
        : new ContentOwners(
            Stream.concat(added.stream(), names.stream()).distinct().limit(INDEXED_MAX).toList());
  }

  /// Returns the owners that fit into a manifest.
  ContentOwners listed() {
    return new ContentOwners(names.stream().limit(LISTED_MAX).toList());
  }

  String text() {
    return String.join(",", names);
  }

  static ContentOwners parse(String text) {
    return text.isEmpty() ? NONE : new ContentOwners(Arrays.asList(text.split(",", -1)));
  }
}
