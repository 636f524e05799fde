package dev.pinfold.bench.served;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.documents.Database;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.Source;
import dev.pinfold.feeds.analytics.ClickHouseSink;
import dev.pinfold.feeds.analytics.ParquetFiles;
import dev.pinfold.feeds.analytics.ParquetSink;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedPlan;
import dev.pinfold.feeds.carrier.FeedStatus;
import dev.pinfold.feeds.carrier.Notes;
import dev.pinfold.feeds.databases.MongoSink;
import dev.pinfold.feeds.databases.Neo4jSink;
import dev.pinfold.feeds.databases.PostgresSink;
import dev.pinfold.feeds.search.AlgoliaSink;
import dev.pinfold.feeds.search.OpenSearchSink;
import dev.pinfold.feeds.search.lucene.LuceneSink;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.neo4j.driver.GraphDatabase;

/// Measures the initial sync to each sink. The baseline is one client that sends rows from memory
/// through the same bulk API, in maximal batches and without checkpoints.
record SinksPart(Plan plan, PinSets sets, Report report) {
  private static final double GOAL = 0.7;

  private interface Start {
    SystemProcess of(boolean fillable) throws IOException;
  }

  private interface SinkFactory {
    Sink create(SystemProcess system, String name, PinSource source);
  }

  private record Kind(String words, int pins, Start start, SinkFactory sink) {}

  private static List<Kind> kinds() {
    Row.Kind pins = Row.Kind.PINS;
    return List.of(
        new Kind(
            "Lucene",
            100_000,
            SystemProcess::disk,
            (system, name, source) -> new LuceneSink(system.data().resolve(name), source)),
        new Kind(
            "Parquet",
            100_000,
            SystemProcess::disk,
            (system, name, _) ->
                new ParquetSink(
                    new ParquetFiles(new DirectoryTarget(system.data()), name),
                    pins,
                    system.data().resolve("scratch"),
                    Clock.systemUTC())),
        new Kind(
            "ClickHouse",
            100_000,
            Systems::clickHouse,
            (system, name, _) ->
                new ClickHouseSink(signed(system.url("http", "")), "feeds." + name, pins)),
        new Kind(
            "OpenSearch",
            20_000,
            Systems::openSearch,
            (system, name, _) ->
                new OpenSearchSink(Remote.open(system.url("http", "")), name, pins)),
        new Kind(
            "Algolia emulator",
            20_000,
            Systems::algolia,
            (system, name, _) ->
                new AlgoliaSink("pinfold", Systems.SECRET, system.url("http", ""), name, pins)),
        new Kind(
            "PostgreSQL",
            20_000,
            Systems::postgres,
            (system, name, _) ->
                new PostgresSink(signed(system.url("postgresql", "/postgres")), name, pins)),
        new Kind(
            "MongoDB",
            20_000,
            Systems::mongo,
            (system, name, _) ->
                new MongoSink(Remote.open(system.url("mongodb", "/feeds")), name, pins)),
        new Kind(
            "Neo4j", 20_000, Systems::neo4j, (system, _, _) -> emptyGraph(system.url("bolt", ""))));
  }

  private static Remote signed(URI url) {
    return new Remote(url, "pinfold", Systems.SECRET, null);
  }

  private static Sink emptyGraph(URI url) {
    try (org.neo4j.driver.Driver driver = GraphDatabase.driver(url)) {
      driver.executableQuery("MATCH (n) DETACH DELETE n").execute();
    }
    return new Neo4jSink(Remote.open(url), "neo4j");
  }

  void run() throws Exception {
    for (Kind kind : kinds()) {
      try (Database database = Database.open(sets.imported(kind.pins(), false).resolve("pins"));
          SystemProcess system = kind.start().of(false)) {
        DocumentPinStore store =
            new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC());
        PinSource plain = new PinSource(() -> store, _ -> PinSets.OWNER);
        Source source = kind.words().equals("PostgreSQL") ? plain.withEvents() : plain;
        Supplier<Sink> sinks = () -> kind.sink().create(system, "b" + System.nanoTime(), plain);
        List<Double> rates =
            report.medians(
                3,
                List.<InTurn.Way>of(
                    () -> bulk(source, sinks.get()),
                    () -> copy(source, sinks.get(), system.data())));
        report.figure(
            Plan.Part.SINKS,
            kind.words(),
            kind.pins(),
            rates.getLast() / rates.getFirst(),
            "times",
            Report.Goal.atLeast(GOAL),
            Report.print(rates.getLast()) + " pins/s");
      }
    }
  }

  private static double copy(Source source, Sink sink, Path directory) throws IOException {
    FeedPlan plan =
        new FeedPlan("bench", "", sink.pace(), Duration.ZERO, Duration.ofHours(1), true);
    try (Feed feed =
        new Feed(
            plan,
            source,
            sink,
            new Notes.InDirectory(directory.resolve("notes")),
            Clock.systemUTC())) {
      long start = System.nanoTime();
      FeedStatus status = feed.catchUp();
      if (status.carried() != source.count()) {
        throw new IOException(status.toString());
      }
      return status.carried() * 1e9 / (System.nanoTime() - start);
    }
  }

  private static double bulk(Source source, Sink sink) throws IOException {
    List<Page<Row>> pages = new ArrayList<>(List.of(source.page(null, sink.pace().most())));
    while (pages.getLast().next() != null) {
      pages.add(source.page(pages.getLast().next(), sink.pace().most()));
    }
    List<List<Row>> batches =
        pages.stream().map(Page::items).filter(rows -> !rows.isEmpty()).toList();
    long start = System.nanoTime();
    try (sink;
        Copy copy = sink.open()) {
      for (List<Row> rows : batches) {
        if (!copy.write(new Batch(rows, Map.of(), 1)).isEmpty()) {
          throw new IOException("rows were rejected");
        }
      }
      copy.save("", 2);
      return source.count() * 1e9 / (System.nanoTime() - start);
    }
  }
}
