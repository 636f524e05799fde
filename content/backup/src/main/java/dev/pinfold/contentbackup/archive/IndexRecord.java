package dev.pinfold.contentbackup.archive;

import dev.pinfold.model.PinMode;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The index's record for one CID. It lists every copy, so packs can be added and removed in any
/// order.
///
/// @param copies in the order in which they were indexed
/// @param unpinned null unless the last review found no request for the CID
/// @param owners null if only release 1.0.0 has recorded the CID
record IndexRecord(
    List<ArchivedPin> copies, @Nullable Unpinned unpinned, @Nullable ContentOwners owners) {

  /// The start of a retention period.
  ///
  /// @param since the [retention time][MaintenanceLease#retentionTime] at the start
  /// @param event the time of the pin's last event in milliseconds, or 0. A different event shows
  /// that the CID may have been pinned between two reviews
  record Unpinned(long since, long event) {}

  /// Returns the copy to read: preferably intact, then recursive, then the newest.
  @Nullable ArchivedPin best() {
    return copies.stream()
        .reduce((older, newer) -> rank(newer) >= rank(older) ? newer : older)
        .orElse(null);
  }

  private static int rank(ArchivedPin copy) {
    return (copy.damaged() ? 0 : 2) + (copy.mode() == PinMode.RECURSIVE ? 1 : 0);
  }

  @Nullable ArchivedPin in(String pack) {
    return copies.stream().filter(copy -> copy.pack().equals(pack)).findFirst().orElse(null);
  }

  IndexRecord with(ArchivedPin copy) {
    return in(copy.pack()) != null
        ? this
        : withCopies(Stream.concat(copies.stream(), Stream.of(copy)));
  }

  IndexRecord without(String pack) {
    return withCopies(copies.stream().filter(copy -> !copy.pack().equals(pack)));
  }

  IndexRecord withDamage(String pack, boolean damaged) {
    return withCopies(
        copies.stream().map(copy -> copy.pack().equals(pack) ? copy.withDamage(damaged) : copy));
  }

  private IndexRecord withCopies(Stream<ArchivedPin> changed) {
    return new IndexRecord(changed.toList(), unpinned, owners);
  }

  IndexRecord withPeriod(@Nullable Unpinned period) {
    return new IndexRecord(copies, period, owners);
  }

  IndexRecord withOwners(@Nullable ContentOwners added) {
    return added == null
        ? this
        : new IndexRecord(copies, unpinned, owners == null ? added : owners.with(added));
  }

  /// The stored form.
  record Stored(
      List<ArchivedPin> copies,
      @Nullable Long unpinned,
      @Nullable Long event,
      @Nullable String owners) {}

  static IndexRecord of(@Nullable Stored stored) {
    return stored == null
        ? new IndexRecord(List.of(), null, null)
        : new IndexRecord(
            stored.copies,
            stored.unpinned == null
                ? null
                : new Unpinned(stored.unpinned, Objects.requireNonNullElse(stored.event, 0L)),
            stored.owners == null ? null : ContentOwners.parse(stored.owners));
  }

  /// Returns null for a record without copies, which deletes it.
  @Nullable Stored toStored() {
    return copies.isEmpty()
        ? null
        : new Stored(
            copies,
            unpinned == null ? null : unpinned.since,
            unpinned == null ? null : unpinned.event,
            owners == null ? null : owners.text());
  }
}
