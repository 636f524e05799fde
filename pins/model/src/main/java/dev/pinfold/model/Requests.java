package dev.pinfold.model;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The requests of one pin, in the order of their ids. Immutable.
///
/// The newest ones are stored *inline*, in the pin's record. The older ones of a popular CID are in
/// [pages][RequestPage], which the versions of a pin share. A change of one request therefore
/// writes the inline requests and at most two pages.
///
/// Iterating costs time for every request. Code that runs for each request or report uses [#kinds],
/// [#find] and [#ofPayer] instead.
public final class Requests extends AbstractList<RequestRef> {

  /// The most requests that [#paged] leaves inline.
  public static final int INLINE_MAX = 32;

  /// A shorter list is quicker to scan than to reduce to its kinds.
  private static final int UNREDUCED_MAX = 4;

  private static final Comparator<RequestRef> BY_ID = Comparator.comparing(RequestRef::id);
  private static final int[] NO_PAGES = {};

  public static final Requests NONE = new Requests(List.of(), List.of());

  private final List<RequestPage> pages;
  private final List<RequestRef> inline;

  /// The index after the last request of each page.
  private final int[] ends;

  private final List<RequestRef> kinds;

  private Requests(List<RequestPage> pages, List<RequestRef> inline) {
    this.pages = List.copyOf(pages);
    this.inline = List.copyOf(inline);
    this.ends = pages.isEmpty() ? NO_PAGES : new int[pages.size()];
    for (int i = 0; i < ends.length; i++) {
      ends[i] = start(i) + pages.get(i).refs().size();
    }
    this.kinds = pages.isEmpty() && inline.size() <= UNREDUCED_MAX ? this.inline : reduce();
  }

  /// Returns requests that are all inline, unless the argument is already an instance.
  public static Requests of(List<RequestRef> refs) {
    return refs instanceof Requests requests ? requests : new Requests(List.of(), refs);
  }

  /// Returns the requests of a stored pin.
  public static Requests of(List<RequestPage> pages, List<RequestRef> inline) {
    return new Requests(pages, inline);
  }

  private List<RequestRef> reduce() {
    Map<RequestRef.Kind, RequestRef> oldest = new LinkedHashMap<>();
    for (int i = 0; i < pages.size(); i++) {
      if (i == 0 || !pages.get(i).hasKindsOf(pages.get(i - 1))) {
        pages.get(i).kinds().forEach(oldest::putIfAbsent);
      }
    }
    inline.forEach(ref -> oldest.putIfAbsent(ref.kind(), ref));
    return List.copyOf(oldest.values());
  }

  public List<RequestPage> pages() {
    return pages;
  }

  /// Returns the requests that follow the pages.
  public List<RequestRef> inline() {
    return inline;
  }

  /// Returns some of the requests, in order. They include the oldest one of each combination of
  /// mode, factors, class, tier and status, and so determine the pin's replicas and leading
  /// request.
  public List<RequestRef> kinds() {
    return kinds;
  }

  private int start(int page) {
    return page == 0 ? 0 : ends[page - 1];
  }

  @Override
  public int size() {
    return start(ends.length) + inline.size();
  }

  @Override
  public RequestRef get(int index) {
    int found = Arrays.binarySearch(ends, index);
    int page = found >= 0 ? found + 1 : -found - 1;
    return part(page).get(index - start(page));
  }

  /// The index after the last page selects the inline requests.
  private List<RequestRef> part(int index) {
    return index == pages.size() ? inline : pages.get(index).refs();
  }

  /// Returns the index of the part to which an id belongs.
  private int partOf(RequestId id) {
    int index = 0;
    while (index < pages.size() && part(index).getLast().id().compareTo(id) < 0) {
      index++;
    }
    return index;
  }

  /// Returns the request with this id, or null.
  public @Nullable RequestRef find(RequestId id) {
    for (RequestRef ref : part(partOf(id))) {
      if (ref.id().equals(id)) {
        return ref;
      }
    }
    return null;
  }

  /// Returns an owner's requests and the retentions for which it [pays][RequestId#payer].
  public List<RequestRef> ofPayer(int owner) {
    List<RequestRef> found = new ArrayList<>(1);
    for (int i = 0; i <= pages.size(); i++) {
      if (i == pages.size() || pages.get(i).hasPayer(owner)) {
        for (RequestRef ref : part(i)) {
          if (ref.id().payer() == owner) {
            found.add(ref);
          }
        }
      }
    }
    return found;
  }

  /// Returns the requests of one owner.
  public List<RequestRef> ofOwner(int owner) {
    List<RequestRef> candidates = owner == RequestId.RETENTION_OWNER ? this : ofPayer(owner);
    return candidates.stream().filter(ref -> ref.owner() == owner).toList();
  }

  /// Returns an owner's [keyed][RequestRef#keyed] request, or null.
  public @Nullable RequestRef keyed(int owner) {
    return ofOwner(owner).stream().filter(RequestRef::keyed).findFirst().orElse(null);
  }

  /// Adds a request, or replaces the one with its id.
  public Requests with(RequestRef ref) {
    int index = partOf(ref.id());
    List<RequestRef> refs = new ArrayList<>(part(index));
    int at = Collections.binarySearch(refs, ref, BY_ID);
    if (at < 0) {
      refs.add(-at - 1, ref);
    } else if (refs.set(at, ref).equals(ref)) {
      return this;
    }
    return index == pages.size() ? new Requests(pages, refs) : replacing(index, index + 1, refs);
  }

  /// Removes a request, and merges its page with the previous one if both fit.
  public Requests without(RequestId id) {
    int index = partOf(id);
    List<RequestRef> refs = new ArrayList<>(part(index));
    if (!refs.removeIf(ref -> ref.id().equals(id))) {
      return this;
    }
    if (index == pages.size()) {
      return new Requests(pages, refs);
    }
    if (index > 0 && part(index - 1).size() + refs.size() <= RequestPage.REQUESTS_MAX) {
      refs.addAll(0, part(index - 1));
      return replacing(index - 1, index + 1, refs);
    }
    return replacing(index, index + 1, refs);
  }

  private Requests replacing(int from, int to, List<RequestRef> refs) {
    List<RequestPage> next = new ArrayList<>(pages.subList(0, from));
    // Halves leave room for further insertions.
    addPages(
        refs, refs.size() > RequestPage.REQUESTS_MAX ? refs.size() / 2 + 1 : refs.size(), next);
    next.addAll(pages.subList(to, pages.size()));
    return new Requests(next, inline);
  }

  private static void addPages(List<RequestRef> refs, int perPage, List<RequestPage> to) {
    for (int from = 0; from < refs.size(); from += perPage) {
      to.add(new RequestPage(refs.subList(from, Math.min(refs.size(), from + perPage))));
    }
  }

  /// Moves the inline requests to pages if they are too many, or all requests back if they are few.
  public Requests paged() {
    if (inline.size() <= INLINE_MAX) {
      return pages.isEmpty() || size() > INLINE_MAX / 2 ? this : new Requests(List.of(), this);
    }
    // Internal requests sort last. While they are inline, so is every new request.
    int owned = (int) inline.stream().filter(ref -> !ref.id().isRetention()).count();
    int moved = owned > INLINE_MAX / 2 ? owned : inline.size();
    List<RequestPage> next = new ArrayList<>(pages);
    List<RequestRef> refs = new ArrayList<>(next.isEmpty() ? List.of() : next.removeLast().refs());
    refs.addAll(inline.subList(0, moved));
    addPages(refs, RequestPage.REQUESTS_MAX, next);
    return new Requests(next, inline.subList(moved, inline.size())).paged();
  }

  /// Replaces each request. It costs time for every request, but keeps the unchanged pages.
  public Requests map(UnaryOperator<RequestRef> change) {
    return new Requests(
        pages.stream().map(page -> new RequestPage(map(page.refs(), change))).toList(),
        map(inline, change));
  }

  private static List<RequestRef> map(List<RequestRef> refs, UnaryOperator<RequestRef> change) {
    return refs.stream().map(change).toList();
  }

  /// Sets the [stored status][RequestRef#status] of each request.
  ///
  /// @param status is called for one request of each [kind][#kinds], and must not read its id
  public Requests withStatuses(Function<RequestRef, @Nullable PinStatus> status) {
    Map<RequestRef.Kind, @Nullable PinStatus> changed = new HashMap<>();
    for (RequestRef ref : kinds) {
      PinStatus next = status.apply(ref);
      if (next != ref.status()) {
        changed.put(ref.kind(), next);
      }
    }
    if (changed.isEmpty()) {
      return this;
    }
    UnaryOperator<RequestRef> change =
        ref -> ref.withStatus(changed.getOrDefault(ref.kind(), ref.status()));
    return new Requests(
        pages.stream()
            .map(page ->
                Collections.disjoint(page.kinds().keySet(), changed.keySet())
                    ? page
                    : new RequestPage(map(page.refs(), change)))
            .toList(),
        map(inline, change));
  }

  /// Returns the pages that another version of the pin lacks.
  public List<RequestPage> pagesNotIn(Requests other) {
    if (pages.isEmpty() || other.pages.isEmpty()) {
      return pages;
    }
    Set<RequestPage> shared = new HashSet<>(other.pages);
    return pages.stream().filter(page -> !shared.contains(page)).toList();
  }

  /// Returns the requests outside the pages that are shared with another version, in order.
  List<RequestRef> notSharedWith(Requests other) {
    if (pages.isEmpty()) {
      return inline;
    }
    List<RequestRef> refs = new ArrayList<>();
    pagesNotIn(other).forEach(page -> refs.addAll(page.refs()));
    refs.addAll(inline);
    return refs;
  }

  /// Compares the requests, however they are paged.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Requests requests
        ? size() == requests.size() && notSharedWith(requests).equals(requests.notSharedWith(this))
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return super.hashCode();
  }
}
