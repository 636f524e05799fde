package dev.pinfold.node.feeds;

import dev.pinfold.base.Threads;
import dev.pinfold.documents.Database;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.Source;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedPlan;
import dev.pinfold.feeds.carrier.Notes;
import dev.pinfold.feeds.search.OpenSearchSink;
import dev.pinfold.feeds.sources.ChosenPins;
import dev.pinfold.feeds.sources.CollectionRows;
import dev.pinfold.feeds.sources.OwnerChoice;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.feeds.sources.ShardedRows;
import dev.pinfold.http.admin.parts.Feeds;
import dev.pinfold.node.config.FeedConfig;
import dev.pinfold.node.config.FeedsConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.SinkKind;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.part.Part;
import dev.pinfold.node.store.Store;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.RequestIndex;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.shards.router.ShardedDatabase;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the change feeds of a writable node, and selects the index for its searches. Thread-safe.
final class FeedWork implements Feeds, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FeedWork.class);

  private static final String SHARDED_NOTES = ShardedDatabase.INTERNAL + "feeds";

  private final FeedsConfig config;

  /// Gives each leader term its own directories, because the feeds of the previous term may still
  /// be closing.
  private final Function<String, Path> scratch;

  private final Path localDocuments;

  /// Whether the feeds run on the elected leader of a replicated store.
  private final boolean isElected;

  private final Serving serving;
  private final Clock clock;
  private final RestoreMark mark;
  private final Ranges ranges;
  private final PinSource pins;
  private final SearchIndex index;
  private final List<Feed> running = new CopyOnWriteArrayList<>();
  private volatile RequestIndex search = RequestIndex.NONE;
  private boolean closed;

  FeedWork(NodeConfig config, Store store, SearchIndex index, Function<String, Path> scratch) {
    this.config = config.feeds();
    this.scratch = scratch;
    this.localDocuments = DocumentStore.localDirectory(config);
    this.isElected = config.replicated() != null;
    this.serving = store.mover().serving();
    this.clock = store.services().clock();
    this.pins = SearchIndex.pins(store);
    this.index = index;
    this.ranges = store.services().ranges();
    this.mark = store.services().work().restoreMark();
  }

  /// Starts the feeds without waiting for their sinks.
  void start(Part.Context context) {
    search = index.serve(context.store(), context.closing());
    for (FeedConfig feed : config.all()) {
      DocumentStore documents = context.documents();
      if (feed.collection() == null) {
        context.optional("feeds", feed.name(), _ -> startPins(feed));
      } else if (documents != null) {
        context.optional("feeds", feed.name(), _ -> startDocuments(feed, documents.database()));
      } else {
        LOG.warn(
            "skipping feed {}: this server has no documents; set mongodb.enabled, or use"
                + " `pinfold db feed`",
            feed.name());
      }
    }
  }

  private Feed startPins(FeedConfig named) {
    Sink sink = sink(named);
    PinSource all =
        (named.to() == SinkKind.POSTGRESQL ? pins.withEvents() : pins).within(named.range());
    Source source =
        named.where().isEmpty() ? all : new ChosenPins(all, new OwnerChoice(named.where()));
    if (config.searched().indexOf(named) == 0) {
      search =
          ((OpenSearchSink) sink)
              .index(pins, config.searched().stream().map(FeedConfig::there).toList());
    }
    Notes notes = new Notes.InRegistry(serving.registry(), named.name());
    Feed feed = new Feed(Sinks.plan(named, sink), source, sink, notes, clock);
    if (!named.range().equals(KeyRange.ALL)) {
      feed.assignWhile(() -> ranges.holds(Duty.HOUSEKEEPING, named.range().first()));
    }
    return run(feed, () -> serving.name().equals(StoreKind.CQL.word()));
  }

  /// A feed's notes are stored with its documents, because shard nodes may share no pin store. For
  /// a local database they are those of `pinfold db feed`.
  private Feed startDocuments(FeedConfig named, Database database) {
    String collection = Objects.requireNonNull(named.collection());
    Sink sink = sink(named);
    FeedPlan plan = Sinks.plan(named, sink);
    if (!database.isSharded()) {
      Notes notes = new Notes.InDirectory(localDocuments.resolve("feeds").resolve(named.name()));
      return run(
          new Feed(plan, new CollectionRows(database, collection), sink, notes, clock),
          () -> false);
    }
    Notes notes = new Notes.InCollection(database, SHARDED_NOTES, named.name());
    Feed feed = new Feed(plan, new ShardedRows(database, collection), sink, notes, clock);
    if (isElected) {
      feed.preempt();
    }
    return run(feed, () -> true);
  }

  private Sink sink(FeedConfig named) {
    return Sinks.of(named, scratch.apply("feeds/" + named.name()).toAbsolutePath(), clock);
  }

  private Feed run(Feed feed, BooleanSupplier isShared) {
    synchronized (this) {
      if (closed) {
        feed.close();
      } else {
        feed.suspendWhile(() ->
            mark.isCopy() ? "the server is a restored copy; see `pinfold backup status`" : null);
        running.add(feed);
        feed.start(isShared);
      }
    }
    return feed;
  }

  @Override
  public List<Feed> all() {
    // The feeds start concurrently, but are listed in the order of the configuration.
    List<String> names = config.all().stream().map(FeedConfig::name).toList();
    return Stream.concat(Stream.ofNullable(index.feed()), running.stream())
        .sorted(Comparator.comparingInt(feed -> names.indexOf(feed.plan().name())))
        .toList();
  }

  @Override
  public RequestIndex search() {
    return search;
  }

  /// Stops the feeds in parallel, because each may wait for its sink.
  @Override
  public synchronized void close() {
    closed = true;
    running.stream()
        .map(feed -> Thread.startVirtualThread(feed::close))
        .toList()
        .forEach(Threads::join);
  }
}
