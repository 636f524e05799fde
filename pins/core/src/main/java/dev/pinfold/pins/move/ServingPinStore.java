package dev.pinfold.pins.move;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.RequestIndex;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Delegates to the active pin store. Page tokens include the store's name, and tokens of the other
/// store are rejected. Change numbers are also specific to a store, so a number beyond the end of
/// the feed fails with `changes_gone`.
final class ServingPinStore extends ForwardingPinStore {

  private static final char SEPARATOR = '~';

  /// A number that the feed of a remote store has reached, which saves a read of its end.
  private record Reached(@Nullable PinStore store, long number) {}

  private final Serving serving;
  private volatile Reached reached = new Reached(null, 0);

  ServingPinStore(Serving serving) {
    this.serving = serving;
  }

  @Override
  protected PinStore delegate() {
    return serving.now().pins();
  }

  // ---- writing

  @Override
  public List<Outcome> apply(List<Submission> batch) {
    return write(batch, () -> delegate().apply(batch));
  }

  @Override
  public boolean hasTransactions() {
    return delegate().hasTransactions();
  }

  @Override
  public List<Outcome> tryAtomically(List<Submission> batch) {
    return write(batch, () -> delegate().tryAtomically(batch));
  }

  private List<Outcome> write(List<Submission> batch, Supplier<List<Outcome>> write) {
    List<Outcome> outcomes = List.of();
    boolean declined = false;
    try {
      outcomes = serving.gate().pass(write);
      declined = outcomes.isEmpty();
      return outcomes;
    } finally {
      if (!serving.cache().equals(ReadCache.NONE) && !declined && !batch.isEmpty()) {
        serving.cache().changed(subjects(batch, outcomes));
      }
      Serving.WriteListener listener = serving.writes();
      if (listener != null && !declined) {
        for (int i = 0; i < batch.size(); i++) {
          listener.applied(batch.get(i).command(), outcomes.isEmpty() ? null : outcomes.get(i));
        }
      }
    }
  }

  private static Set<String> subjects(List<Submission> batch, List<Outcome> outcomes) {
    Set<String> subjects = new HashSet<>();
    batch.forEach(submission -> subjects.add(ReadCache.ofPin(submission.command().cid())));
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Done(Pin pin, PinRequest own, _) && pin != null) {
        if (own != null && leavesOthersAlone(batch.get(i).command(), pin)) {
          subjects.add(ReadCache.ofLists(own.owner()));
        } else {
          pin.requests().forEach(request -> subjects.add(ReadCache.ofLists(request.owner())));
        }
      }
    }
    return subjects;
  }

  /// Returns whether a command changes nothing that the lists of a popular CID's other owners show.
  private static boolean leavesOthersAlone(Command command, Pin pin) {
    return (command instanceof Command.Want || command instanceof Command.Release)
        && !pin.requests().pages().isEmpty()
        && pin.requests().kinds().stream()
            .allMatch(ref -> !ref.isActive() || pin.statusOf(ref) == PinStatus.PINNED);
  }

  @Override
  public int forget(Instant before, int max) {
    return forget(KeyRange.ALL, before, max);
  }

  @Override
  public int forget(KeyRange range, Instant before, int max) {
    return serving.gate().pass(() -> delegate().forget(range, before, max));
  }

  // ---- pages

  private static @Nullable String given(Backend backend, @Nullable String token) {
    return token == null ? null : backend.name() + SEPARATOR + token;
  }

  private static @Nullable String taken(Backend backend, @Nullable String token) {
    if (token == null) {
      return null;
    }
    String start = backend.name() + SEPARATOR;
    if (!token.startsWith(start)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_PAGE_TOKEN,
              "the page token is invalid, or the server has switched stores since it was issued; restart"
                  + " from the first page"));
    }
    return token.substring(start.length());
  }

  @Override
  public RequestPage requests(RequestQuery query, int max, @Nullable String token) {
    Backend backend = serving.now();
    RequestPage page = requests(backend.pins(), query, max, taken(backend, token));
    return new RequestPage(page.requests(), given(backend, page.next()));
  }

  private RequestPage requests(
      MovablePinStore store, RequestQuery query, int max, @Nullable String token) {
    RequestId behind = token == null ? null : store.idIn(token);
    boolean isValid =
        query.owner() != 0 && max >= 1 && max <= 1_000 && (token == null || behind != null);
    RequestIndex.Found found = isValid ? serving.index().list(query, max, behind) : null;
    if (found == null) {
      return store.requests(query, max, token);
    }
    return new RequestPage(
        found.requests(), found.next() == null ? null : store.tokenBehind(found.next()));
  }

  @Override
  public PinPage unsettled(Set<PlacementStatus> statuses, int max, @Nullable String token) {
    Backend backend = serving.now();
    PinPage page = backend.pins().unsettled(statuses, max, taken(backend, token));
    return new PinPage(page.pins(), given(backend, page.next()));
  }

  @Override
  public PinPage unsettled(
      String peer, Set<PlacementStatus> statuses, int max, @Nullable String token) {
    Backend backend = serving.now();
    PinPage page = backend.pins().unsettled(peer, statuses, max, taken(backend, token));
    return new PinPage(page.pins(), given(backend, page.next()));
  }

  @Override
  public Feed changes(long after, int max) {
    return changes(KeyRange.ALL, after, max);
  }

  @Override
  public Feed changes(KeyRange range, long after, int max) {
    PinStore store = delegate();
    Reached known = reached;
    long last =
        store.equals(known.store()) && after <= known.number()
            ? known.number()
            : store.lastChange();
    if (after > last) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.CHANGES_GONE,
                  "the changes after that number are no longer available; read all pins, then follow the feed"
                      + " from the last change")
              .with("after", after)
              .with("last", last));
    }
    Feed page = store.changes(range, after, max);
    if (store.isShared()) {
      reached = new Reached(store, Math.max(last, page.last()));
    }
    return page;
  }

  // ---- the rest

  @Override
  public @Nullable Pin cachedPin(Cid cid) {
    String key = ReadCache.ofPin(cid);
    return serving.cache().get(key, Pin.class, _ -> key, () -> pin(cid));
  }

  @Override
  public @Nullable PinRequest cachedRequest(RequestId id) {
    return serving
        .cache()
        .get(
            "request-" + id,
            PinRequest.class,
            found -> ReadCache.ofPin(found.cid()),
            () -> request(id));
  }

  @Override
  public String tokenBehind(RequestId id) {
    Backend backend = serving.now();
    return backend.name() + SEPARATOR + backend.pins().tokenBehind(id);
  }

  @Override
  public Tally count(RequestQuery query, int max) {
    Tally indexed = query.owner() == 0 ? null : serving.index().count(query, max);
    return indexed == null ? delegate().count(query, max) : indexed;
  }

  /// Does nothing: the stores are closed by their opener.
  @Override
  public void close() {}
}
