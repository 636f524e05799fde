package dev.pinfold.pins.background;

import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.PinStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes the pages of a [Listing] to an action, one per step. The action must be safe to repeat.
///
/// A position names the [store and timeline][PinStore#history] to which it belongs. After a restore
/// or a switch of stores, the walk therefore starts again.
///
/// An outage of the store leaves the position unchanged. After any other failure, the action gets
/// each item of the page separately. The walk then continues, and retries that page later.
///
/// Not thread-safe.
public final class Walk<T> {

  /// The default size of a page.
  public static final int PAGE = 500;

  private static final Duration RETRY = Duration.ofSeconds(10);

  /// The token of the first page.
  private static final String START = "";

  private final PinStore store;
  private final Listing<T> listing;
  private final int pageSize;
  private final Interval retries;

  /// The tokens of the pages with a failed item, in the order of the list.
  private final List<String> failed = new ArrayList<>();

  private Pacer pacer = Pacer.unloaded();
  private Pacer.@Nullable Budget budget;
  private String timeline;
  private String after = START;
  private boolean ended;
  private int retried;

  public Walk(PinStore store, Listing<T> listing, int pageSize, InstantSource clock) {
    this.store = store;
    this.listing = listing;
    this.pageSize = pageSize;
    this.retries = new Interval(clock, RETRY);
    this.timeline = store.history();
  }

  /// Reads each page in short bursts while clients write.
  public Walk<T> pacedBy(Pacer shared) {
    pacer = shared;
    return this;
  }

  /// Makes no progress while a budget is used up.
  public Walk<T> limitedBy(Pacer.Budget limit) {
    budget = limit;
    return this;
  }

  /// Returns the position from which another walk would miss no item. It is empty at the start.
  public String position() {
    String token = token();
    return token.equals(START) ? START : timeline + " " + token;
  }

  String token() {
    checkTimeline();
    return failed.isEmpty() ? after : failed.getFirst();
  }

  /// Continues at a stored [#position], or from the start if it belongs to another timeline.
  public Walk<T> resume(String position) {
    if (isDone() || !position.equals(position())) {
      String prefix = timeline + " ";
      seek(position.startsWith(prefix) ? position.substring(prefix.length()) : START);
    }
    return this;
  }

  public void restart() {
    seek(START);
  }

  void seek(String token) {
    timeline = store.history();
    after = token;
    ended = false;
    failed.clear();
  }

  /// Ends the walk without visiting the remaining pages.
  public void end() {
    restart();
    ended = true;
  }

  /// Returns whether the last page was read, although some items may have failed.
  public boolean hasEnded() {
    checkTimeline();
    return ended;
  }

  /// Returns whether the action has succeeded for all items.
  public boolean isDone() {
    return hasEnded() && failed.isEmpty();
  }

  /// Restarts the walk if the timeline has changed, and returns false in that case.
  private boolean checkTimeline() {
    if (timeline.equals(store.history())) {
      return true;
    }
    restart();
    return false;
  }

  /// Processes the next page, and returns whether another one can follow at once.
  public boolean step(Consumer<List<T>> action) {
    checkTimeline();
    if (!failed.isEmpty() && retries.take()) {
      String token = failed.get(retried++ % failed.size());
      if (visit(token, read(token).items(), action)) {
        failed.remove(token);
        retries.expire();
      }
    }
    if (ended || (budget != null && !budget.isAvailable())) {
      return false;
    }
    Listing.Page<T> page = read(after);
    if (!checkTimeline()) {
      return true;
    }
    try {
      if (!visit(after, page.items(), action)) {
        failed.add(after);
      }
    } catch (ProblemException e) {
      if (!StoreFailures.isConflict(e.problem())) {
        throw e;
      }
      // The next step reads the page again.
      return false;
    }
    PeriodicTask.processed(page.items().size());
    ended = page.next() == null;
    after = Objects.requireNonNullElse(page.next(), START);
    return page.more();
  }

  /// Reads the next page and moves past it, for a caller that handles its failures as a whole.
  public List<T> next() {
    List<T> items = new ArrayList<>();
    step(items::addAll);
    return items;
  }

  private Listing.Page<T> read(String token) {
    return pacer.read(listing, token.equals(START) ? null : token, pageSize);
  }

  /// Returns whether the action has succeeded for all items.
  private boolean visit(String token, List<T> items, Consumer<List<T>> action) {
    if (items.isEmpty()) {
      return true;
    }
    try {
      action.accept(items);
    } catch (RuntimeException e) {
      if (e instanceof ProblemException known && StoreFailures.isTransient(known.problem())) {
        throw e;
      }
      return PeriodicTask.attempt(describe(token), () -> visitEach(items, action));
    }
    return !failed.contains(token) || PeriodicTask.attempt(describe(token), () -> true);
  }

  private static String describe(String token) {
    return token.equals(START) ? "the first page" : "the page after " + token;
  }

  /// Throws the first failure, after all items have had their turn.
  private boolean visitEach(List<T> items, Consumer<List<T>> action) {
    RuntimeException first = null;
    for (T item : items) {
      try {
        action.accept(List.of(item));
      } catch (RuntimeException e) {
        first = first == null ? e : first;
      }
    }
    if (first != null) {
      throw first;
    }
    return true;
  }
}
