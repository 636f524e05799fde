package dev.pinfold.node.feeds;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Threads;
import dev.pinfold.documents.Database;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.Source;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedPlan;
import dev.pinfold.feeds.carrier.Notes;
import dev.pinfold.feeds.search.OpenSearchSink;
import dev.pinfold.feeds.search.lucene.LuceneIndex;
import dev.pinfold.feeds.search.lucene.LuceneSink;
import dev.pinfold.feeds.sources.ChosenPins;
import dev.pinfold.feeds.sources.CollectionRows;
import dev.pinfold.feeds.sources.OwnerChoice;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.feeds.sources.ShardedRows;
import dev.pinfold.http.admin.Feeds;
import dev.pinfold.node.config.FeedConfig;
import dev.pinfold.node.config.FeedsConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.SinkKind;
import dev.pinfold.node.config.StoreKind;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.part.Part;
import dev.pinfold.pins.RequestIndex;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.service.Services;
import dev.pinfold.shards.router.ShardedDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the change feeds and the embedded search index of a writable node. By default the index is
/// built on first use, so it costs nothing if nobody searches.
/// Thread-safe.
public final class FeedWork implements Feeds, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FeedWork.class);

  /// Below this number of requests, a scan takes only milliseconds.
  private static final long INDEXED_FROM = 10_000;

  /// A larger index needs so much disk space that the operator must enable it explicitly.
  private static final long UNASKED_MAX = 100_000_000;

  private static final String SHARDED_NOTES = ShardedDatabase.INTERNAL + "feeds";

  private final FeedsConfig config;
  private final Path data;
  private final Path localDocuments;

  /// Whether the feeds run on the elected leader of a replicated store.
  private final boolean isElected;

  private final Serving serving;
  private final Clock clock;
  private final PinSource pins;
  private final List<Feed> running = new CopyOnWriteArrayList<>();
  private volatile RequestIndex search = RequestIndex.NONE;
  private @Nullable LuceneSink index;
  private boolean closed;

  public FeedWork(NodeConfig config, Serving serving, Services services) {
    this.config = config.feeds();
    this.data = config.data().toAbsolutePath();
    this.localDocuments = DocumentStore.localDirectory(config);
    this.isElected = config.replicated() != null;
    this.serving = serving;
    this.clock = services.clock();
    this.pins = new PinSource(() -> serving.now().pins(), services.owners()::nameOf);
  }

  /// Starts the feeds without waiting for their sinks.
  public void start(Part.Context context) {
    if (config.index() == FeedsConfig.Index.NEVER) {
      deleteIndex();
    } else {
      search = new LuceneIndex(pins, INDEXED_FROM, () -> index(false));
      serving.use(search);
      if (config.index() == FeedsConfig.Index.ALWAYS || Files.exists(indexDirectory())) {
        index(true);
      }
    }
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
    PinSource all = named.to() == SinkKind.POSTGRESQL ? pins.withEvents() : pins;
    Source source =
        named.where().isEmpty() ? all : new ChosenPins(all, new OwnerChoice(named.where()));
    if (named.name().equals(config.searched())) {
      search = ((OpenSearchSink) sink).index(pins);
    }
    Notes notes = new Notes.InRegistry(serving.registry(), named.name());
    return run(
        new Feed(Sinks.plan(named, sink), source, sink, notes, clock),
        () -> serving.name().equals(StoreKind.CQL.word()));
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
    return Sinks.of(named, data.resolve("feeds").resolve(named.name()), clock);
  }

  private Feed run(Feed feed, BooleanSupplier isShared) {
    synchronized (this) {
      if (closed) {
        feed.close();
      } else {
        running.add(feed);
        feed.start(isShared);
      }
    }
    return feed;
  }

  private Path indexDirectory() {
    return data.resolve("search-index");
  }

  private void deleteIndex() {
    try {
      Disk.deleteTree(indexDirectory());
    } catch (IOException e) {
      LOG.warn("cannot delete the search index: {}", e.toString());
    }
  }

  private synchronized @Nullable LuceneSink index(boolean isWanted) {
    if (index == null && !closed && (isWanted || pins.count() <= UNASKED_MAX)) {
      index = new LuceneSink(indexDirectory(), pins);
      FeedPlan plan =
          new FeedPlan(
              FeedsConfig.INDEX,
              "lucene " + indexDirectory(),
              index.pace(),
              Duration.ofDays(1),
              Duration.ofMinutes(15),
              true);
      Feed feed = new Feed(plan, pins, index, new Notes.InDirectory(indexDirectory()), clock);
      running.add(feed);
      feed.start(() -> false);
    }
    return index;
  }

  @Override
  public List<Feed> all() {
    // The feeds start concurrently, but are listed in the order of the configuration.
    List<String> names = config.all().stream().map(FeedConfig::name).toList();
    return running.stream()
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
