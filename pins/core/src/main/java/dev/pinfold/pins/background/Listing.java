package dev.pinfold.pins.background;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.records.RecordKind;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A list in a store that a [Walk] reads page by page.
public interface Listing<T> {

  /// A page. It may be short or empty without being the last.
  ///
  /// @param next the token of the next page; null after the last one
  /// @param more whether the next page can be read at once
  record Page<T>(List<T> items, @Nullable String next, boolean more) {

    public Page(List<T> items, @Nullable Object next) {
      this(items, next == null ? null : next.toString(), next != null);
    }
  }

  /// Reads a page.
  ///
  /// @param after the token of this page; null for the first one
  Page<T> read(@Nullable String after, int max);

  /// Lists the pins of a range.
  static Listing<Pin> pins(PinStore store, KeyRange range) {
    return (after, max) -> {
      List<Pin> pins = PinBatches.page(store, range, cid(after), max);
      Cid last = pins.isEmpty() ? null : pins.getLast().cid();
      boolean more = last != null && (pins.size() == max || !store.page(range, last, 1).isEmpty());
      return new Page<>(pins, more ? last : null);
    };
  }

  /// Lists the [abridged][Pin#abridged] pins with a placement on a peer.
  static Listing<Pin> placed(PinStore store, KeyRange range, String peer) {
    return (after, max) -> {
      PinStore.PinPage page = store.placed(peer, range, cid(after), max);
      return new Page<>(page.pins(), page.next());
    };
  }

  /// Lists the pins with a placement in one of some unsettled statuses.
  ///
  /// @param peer null for all peers
  static Listing<Pin> unsettled(
      PinStore store, @Nullable String peer, Set<PlacementStatus> statuses) {
    return (after, max) -> {
      PinStore.PinPage page =
          peer == null
              ? store.unsettled(statuses, max, after)
              : store.unsettled(peer, statuses, max, after);
      return new Page<>(page.pins(), page.next());
    };
  }

  /// Lists the requests that match a query.
  static Listing<PinRequest> requests(PinStore store, RequestQuery query) {
    return (after, max) -> {
      PinStore.RequestPage page = store.requests(query, max, after);
      return new Page<>(page.requests(), page.next());
    };
  }

  /// Lists a range's share of the ids of a kind of records whose ids are CIDs.
  static Listing<Cid> records(Registry registry, KeyRange range, RecordKind kind) {
    return (after, max) -> {
      Registry.Page page = registry.scan(kind.storedName(), range, after, max);
      return new Page<>(page.records().keySet().stream().map(Cid::parse).toList(), page.next());
    };
  }

  /// Returns the CID in the token of a list of pins.
  static @Nullable Cid cid(@Nullable String token) {
    return token == null ? null : Cid.parse(token);
  }

  /// Returns the same list with each page's items converted.
  default <U> Listing<U> map(Function<List<T>, List<U>> conversion) {
    return (after, max) -> {
      Page<T> page = read(after, max);
      return new Page<>(conversion.apply(page.items()), page.next(), page.more());
    };
  }
}
