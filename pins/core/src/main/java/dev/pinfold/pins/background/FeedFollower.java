package dev.pinfold.pins.background;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.PinChange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps derived state current: it follows the change feed of a range, and scans once whenever it
/// has missed changes. That is the case at first, after a gap in the feed, and on a new timeline.
/// It notes the end of the feed before the scan starts, so the two miss nothing between them.
///
/// Both are [Walk]s, and handle failures as described there. Not thread-safe.
///
/// @param <T> the items of the scan
public final class FeedFollower<T> {

  /// The positions of a follower.
  ///
  /// @param scan null if no scan is running
  /// @param rescan whether another scan follows
  record Progress(String feed, @Nullable String scan, boolean rescan) {}

  private static final int FEED_PAGE = 1_000;

  /// A save is expensive on a remote store, and a successor only repeats the pages since.
  private static final int POLLS_PER_SAVE = 3;

  private static final int POLLS_PER_CHECK = 20;

  private static final RecordTable<Progress> POSITIONS =
      RecordTable.of(RecordKind.FEED_POSITIONS, Progress.class);

  private final PinStore store;
  private final KeyRange range;
  private final Walk<PinChange> feed;
  private final Walk<T> scan;
  private final Interval saves;

  /// Limits the reads that notice stored positions which were deleted or replaced.
  private final Interval checks;

  private Runnable onGap = () -> {};
  private boolean rescan;

  /// Whether [#rescan] was called since the stored progress was last adopted or replaced.
  private boolean requested;

  /// Whether the stored progress was read, and no other server is known to have changed it.
  private boolean loaded;

  /// The stored progress as of the last read or write.
  private @Nullable Progress saved;

  /// The commits since the last save. A page with any work counts as a full one.
  private long unsaved;

  public FeedFollower(PinStore store, KeyRange range, Walk<T> scan, InstantSource clock) {
    this.store = store;
    this.range = range;
    this.feed = new Walk<>(store, this::changes, FEED_PAGE, clock);
    this.scan = scan;
    this.saves = new Interval(clock, store.idlePollInterval().multipliedBy(POLLS_PER_SAVE));
    this.checks = new Interval(clock, store.idlePollInterval().multipliedBy(POLLS_PER_CHECK));
  }

  /// Creates a follower that cannot recover missed changes.
  ///
  /// @param onGap runs before the follower skips to the end of the feed
  public static FeedFollower<Pin> withoutScan(
      PinStore store, KeyRange range, long after, Runnable onGap, InstantSource clock) {
    Walk<Pin> none = new Walk<>(store, (_, _) -> new Listing.Page<>(List.of(), null), 1, clock);
    return new FeedFollower<>(store, range, none, clock).startAt(after).onGap(onGap);
  }

  /// Follows the changes after a number of the current timeline.
  public FeedFollower<T> startAt(long number) {
    feed.seek(Long.toString(number));
    return this;
  }

  /// Sets the action that runs whenever changes were missed.
  public FeedFollower<T> onGap(Runnable action) {
    onGap = action;
    return this;
  }

  /// Returns the number up to which all changes were processed, or -1 without a position.
  public long number() {
    String token = feed.token();
    return token.isEmpty() ? -1 : Long.parseLong(token);
  }

  private Listing.Page<PinChange> changes(@Nullable String after, int max) {
    PinStore.Feed page = after == null ? null : read(Long.parseLong(after), max);
    if (after == null || page == null) {
      long end = store.lastChange();
      onGap.run();
      rescan();
      unsaved = max;
      return new Listing.Page<>(List.of(), Long.toString(end), false);
    }
    long advanced = page.last() - Long.parseLong(after);
    unsaved += page.changes().isEmpty() ? advanced : max;
    return new Listing.Page<>(
        page.changes(),
        Long.toString(page.last()),
        // Commits without a pin also fill a page of the embedded store.
        page.changes().size() >= max
            || (advanced >= max
                && store.idlePollInterval().isZero()
                && page.last() < store.lastChange()));
  }

  /// Returns null after a gap.
  private PinStore.@Nullable Feed read(long after, int max) {
    try {
      return store.changes(range, after, max);
    } catch (ProblemException e) {
      if (e.problem().code().equals(ErrorCodes.CHANGES_GONE)) {
        return null;
      }
      throw e;
    }
  }

  /// Processes one page of the feed, and returns whether another one can follow at once.
  public boolean follow(Consumer<List<PinChange>> action) {
    return feed.step(action);
  }

  /// Processes one page of the scan, and returns whether another one can follow at once.
  public boolean scan(Consumer<List<T>> action) {
    if (number() < 0) {
      return false;
    }
    if (rescan && scan.hasEnded()) {
      rescan = false;
      scan.restart();
    }
    unsaved += scan.hasEnded() ? 0 : FEED_PAGE;
    return scan.step(action) || (rescan && scan.hasEnded());
  }

  /// Requests another scan. A running one finishes first, so that requests cannot starve its end.
  public void rescan() {
    requested = true;
    rescan = scan.hasEnded() || !scan.position().isEmpty();
  }

  public boolean isScanning() {
    return rescan || !scan.hasEnded();
  }

  private Progress progress() {
    return new Progress(feed.position(), scan.isDone() ? null : scan.position(), rescan);
  }

  private void resume(Progress progress) {
    feed.resume(progress.feed());
    if (progress.scan() == null) {
      scan.end();
    } else {
      scan.resume(progress.scan());
    }
    rescan = progress.rescan();
  }

  /// Processes a page of the feed and of the scan at their stored positions, and returns whether
  /// more can follow at once. A new half of a range starts at the positions of the whole. Each save
  /// is conditional, so a former holder of the range cannot overwrite its successor's progress.
  ///
  /// @param name identifies the stored positions, together with the range
  public boolean step(
      Registry registry,
      String name,
      Consumer<List<PinChange>> changed,
      Consumer<List<T>> scanned) {
    String id = name + " " + range;
    loaded = loaded && (!checks.take() || Objects.equals(saved, POSITIONS.get(registry, id)));
    if (!loaded) {
      saved = POSITIONS.get(registry, id);
      Progress start = saved;
      for (KeyRange whole = range.parent();
          start == null && whole != null;
          whole = whole.parent()) {
        start = POSITIONS.get(registry, name + " " + whole);
      }
      resume(start == null ? new Progress("", "", false) : start);
      if (requested) {
        rescan();
      }
      loaded = true;
    }
    boolean more = follow(changed);
    more |= scan(scanned);
    Progress reached = progress();
    Progress expected = saved;
    // Saving is itself a commit, which must not cause the next save.
    if (unsaved >= FEED_PAGE / 2 && !reached.equals(expected) && saves.take()) {
      saved = POSITIONS.update(registry, id, old -> Objects.equals(old, expected) ? reached : old);
      loaded = reached.equals(saved);
      requested &= !loaded;
      unsaved = 0;
    }
    return more || !loaded;
  }
}
