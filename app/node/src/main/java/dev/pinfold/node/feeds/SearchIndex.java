package dev.pinfold.node.feeds;

import dev.pinfold.base.Disk;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedPlan;
import dev.pinfold.feeds.carrier.Notes;
import dev.pinfold.feeds.search.lucene.LuceneIndex;
import dev.pinfold.feeds.search.lucene.LuceneSink;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.node.config.FeedsConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.store.Store;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestIndex;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.records.Marker;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The embedded search index of one server. By default it is built on first use, so it costs
/// nothing if nobody searches.
///
/// Each member of a cluster maintains its index from its own replica, so that a new leader need not
/// build one. A record in the registry tells the followers that the leader has an index.
///
/// Thread-safe.
public final class SearchIndex {
  private static final Logger LOG = LoggerFactory.getLogger(SearchIndex.class);

  /// A query that covers this many requests justifies building the index.
  private static final long INDEXED_FROM = 10_000;

  /// An index that exists is faster than a scan of this many names.
  private static final int USED_FROM = 1_000;

  /// A larger index needs so much disk space that the operator must enable it explicitly.
  private static final long UNASKED_MAX = 100_000_000;

  private static final RecordTable<Marker> MARK = RecordTable.of(RecordKind.SERVER, Marker.class);

  private static final String IN_USE = "search-index";
  private static final Duration POLL = Duration.ofSeconds(5);

  private record Open(LuceneSink sink, Feed feed) {}

  private final FeedsConfig.Index mode;
  private final Path directory;
  private final boolean isReplicated;
  private @Nullable Store source;
  private volatile @Nullable Open open;

  /// Creates an index that is not maintained yet.
  public SearchIndex(NodeConfig config) {
    this.mode = config.feeds().index();
    this.directory = config.data().toAbsolutePath().resolve("search-index");
    this.isReplicated = config.replicated() != null;
  }

  static PinSource pins(Store store) {
    Serving serving = store.mover().serving();
    return new PinSource(() -> serving.now().pins(), store.services().owners()::nameOf);
  }

  /// Keeps the index up to date with a store until `closing` runs. The previous store must have
  /// been released.
  public synchronized void maintain(Store store, Closing closing) {
    if (mode == FeedsConfig.Index.NEVER) {
      delete();
      return;
    }
    source = store;
    closing.add("search index", this::release);
    if (mode == FeedsConfig.Index.ALWAYS || Files.exists(directory)) {
      open(true);
    } else if (isReplicated) {
      poll("search-index-watch", () -> openIfInUse(store.services().registry()), closing);
    }
  }

  /// Lets the index answer the lists and searches of the writable store, and returns it.
  RequestIndex serve(Store store, Closing closing) {
    if (isReplicated) {
      poll("search-index-notice", () -> recordUse(store.services().registry()), closing);
    }
    if (mode == FeedsConfig.Index.NEVER) {
      return RequestIndex.NONE;
    }
    RequestIndex index =
        new LuceneIndex(
            pins(store), () -> open == null ? INDEXED_FROM : USED_FROM, () -> open(false));
    store.mover().serving().use(index);
    return index;
  }

  /// Returns the feed that maintains the index, or null if there is no index.
  @Nullable Feed feed() {
    Open now = open;
    return now == null ? null : now.feed();
  }

  private void recordUse(Registry registry) {
    boolean recorded = MARK.contains(registry, IN_USE);
    if (!recorded && open != null) {
      MARK.put(registry, IN_USE, new Marker());
    } else if (recorded && mode == FeedsConfig.Index.NEVER) {
      MARK.remove(registry, IN_USE);
    }
  }

  private void openIfInUse(Registry registry) {
    if (open == null && MARK.contains(registry, IN_USE)) {
      open(false);
    }
  }

  private static void poll(String name, Runnable step, Closing closing) {
    PeriodicTask task = PeriodicTask.every(name, POLL, step).on(Thread.ofVirtual());
    task.startAfter(POLL);
    closing.add(name, task::close);
  }

  /// Starts the feed of the index unless it is running. Returns null if there is to be no index.
  ///
  /// @param regardlessOfSize whether to index even a very large store
  private synchronized @Nullable LuceneSink open(boolean regardlessOfSize) {
    Open now = open;
    if (now != null) {
      return now.sink();
    }
    if (source == null) {
      return null;
    }
    PinSource pins = pins(source);
    if (!regardlessOfSize && pins.count() > UNASKED_MAX) {
      return null;
    }
    LuceneSink sink = new LuceneSink(directory, pins);
    FeedPlan plan =
        new FeedPlan(
            FeedsConfig.INDEX,
            "lucene " + directory,
            sink.pace(),
            Duration.ofDays(1),
            Duration.ofMinutes(15),
            true);
    Feed feed =
        new Feed(plan, pins, sink, new Notes.InDirectory(directory), source.services().clock());
    feed.start(() -> false);
    open = new Open(sink, feed);
    return sink;
  }

  private void release() {
    Feed feed;
    synchronized (this) {
      feed = feed();
      source = null;
      open = null;
    }
    if (feed != null) {
      feed.close();
    }
  }

  private void delete() {
    try {
      Disk.deleteTree(directory);
    } catch (IOException e) {
      LOG.warn("cannot delete the search index: {}", e.toString());
    }
  }
}
