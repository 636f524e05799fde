package dev.pinfold.pins.documents;

import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.ReadView;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.usage.PeerBytes;
import dev.pinfold.pins.usage.UsageChange;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The counters that the store keeps for each owner, peer or day, which is called the subject.
///
/// Format 4 has one engine counter per value, named `<prefix><subject>/<index>`. Format 5 has one
/// counter array per subject, in which each set has a range. During the conversion, a value is the
/// sum of both.
enum CounterSet {
  /// The pins and bytes of an owner. Format 4 uses these two words instead of indexes.
  USAGE("usage/", "o", 0, 2),
  /// The requests of an owner, by status number.
  REQUESTS("requests/", "o", 4, PinStatus.values().length),
  /// The placements of a peer, by status number.
  PLACEMENTS("placements/", "p", 0, PlacementStatus.values().length),
  /// The [PeerBytes] of a peer.
  PEER_BYTES("peer-bytes/", "p", 12, PeerBytes.VALUES),
  /// The [UsageChange] of the subject `<epoch day>/<owner>`.
  DAYS("usage-day/", "d", 0, UsageChange.VALUES);

  private static final List<String> USAGE_LABELS = List.of("pins", "bytes");

  private final String oldPrefix;
  private final String arrayPrefix;
  private final int offset;
  private final int length;

  CounterSet(String oldPrefix, String arrayPrefix, int offset, int length) {
    this.oldPrefix = oldPrefix;
    this.arrayPrefix = arrayPrefix;
    this.offset = offset;
    this.length = length;
  }

  long[] zeros() {
    return new long[length];
  }

  /// Returns the name of a counter in format 4.
  String oldName(String subject, int index) {
    return oldPrefix
        + subject
        + '/'
        + (this == USAGE ? USAGE_LABELS.get(index) : Integer.toString(index));
  }

  long[] ofOwner(ReadView view, int owner) {
    return read(view, Integer.toString(owner), UnaryOperator.identity());
  }

  /// Returns the values of a subject.
  ///
  /// @param stored returns the subject's form in the name of its array
  long[] read(ReadView view, String subject, UnaryOperator<String> stored) {
    FormatStage stage = FormatStage.of(view);
    long[] values =
        stage == FormatStage.OLD
            ? zeros()
            : range(view.counterArray(arrayPrefix + stored.apply(subject)));
    for (int i = 0; stage != FormatStage.CONVERTED && i < length; i++) {
      values[i] += view.counter(oldName(subject, i));
    }
    return values;
  }

  private long[] range(long[] array) {
    return array.length < offset ? zeros() : Arrays.copyOfRange(array, offset, offset + length);
  }

  /// Visits all subjects. A subject can be visited repeatedly, and its values are then the sums.
  void forEach(ReadView view, PeerAliases aliases, BiConsumer<String, long[]> action) {
    if (FormatStage.of(view) != FormatStage.CONVERTED) {
      forEachOld(
          view,
          counter -> action.accept(counter.subject(), only(counter.index(), counter.value())));
    }
    view.counterArrays(
        arrayPrefix,
        (name, array) ->
            action.accept(aliases.peer(name.substring(arrayPrefix.length())), range(array)));
  }

  /// A counter in format 4.
  record OldCounter(String subject, int index, long value) {}

  /// Visits the counters in format 4, except the totals, which have no subject.
  void forEachOld(ReadView view, Consumer<OldCounter> action) {
    view.counters(
        oldPrefix,
        (name, value) -> {
          int end = name.lastIndexOf('/');
          if (end > oldPrefix.length()) {
            String label = name.substring(end + 1);
            int index = this == USAGE ? USAGE_LABELS.indexOf(label) : Integer.parseInt(label);
            action.accept(new OldCounter(name.substring(oldPrefix.length(), end), index, value));
          }
        });
  }

  /// Returns values that are 0 except at one index.
  long[] only(int index, long value) {
    long[] values = zeros();
    values[index] = value;
    return values;
  }

  /// Adds to the values of a subject.
  void add(DatabaseTransaction transaction, PeerAliases aliases, String subject, long[] deltas) {
    int used = length;
    while (used > 0 && deltas[used - 1] == 0) {
      used--;
    }
    if (used > 0) {
      long[] array = new long[offset + used];
      for (int i = 0; i < used; i++) {
        array[offset + i] = deltas[i];
      }
      boolean isPeer = this == PLACEMENTS || this == PEER_BYTES;
      transaction.addToArray(arrayPrefix + (isPeer ? aliases.assign(subject) : subject), array);
    }
  }
}
