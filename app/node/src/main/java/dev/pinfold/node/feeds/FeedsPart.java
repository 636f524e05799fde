package dev.pinfold.node.feeds;

import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.databases.PostgresMemory;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.parts.FeedsResource;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.node.config.FeedConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.SinkKind;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.pins.service.Services;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Change feeds and the search index.
public final class FeedsPart implements Part {
  private static final String SUBJECT = "feeds";
  private static final String POSTGRESQL = "PostgreSQL";

  private final @Nullable SearchIndex maintained;

  /// @param maintained the index of a cluster member, which outlives a leader term; null to
  ///     maintain one in this part
  public FeedsPart(@Nullable SearchIndex maintained) {
    this.maintained = maintained;
  }

  @Override
  public Routes<?> routes() {
    return FeedsResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context -> {
      Services services = context.store().services();
      SearchIndex index = maintained;
      if (index == null) {
        index = new SearchIndex(config);
        index.maintain(context.store(), context.closing());
      }
      FeedWork feeds = new FeedWork(config, context.store(), index, context.scratch());
      context.closing().add("feeds", feeds::close);
      feeds.start(context);
      return new Running(
          FeedsResource.ROUTES.bind(new FeedsResource(feeds, services, context.audit())),
          () -> feeds.all().stream().flatMap(feed -> alerts(feed, services.clock())).toList(),
          new FeedMetrics(feeds, services.clock()));
    };
  }

  /// Creates each sink, which reads its certificates and credentials but does not connect.
  @Override
  public void check(NodeConfig config) {
    for (FeedConfig feed : config.feeds().all()) {
      if (feed.collection() == null || config.mongodb().enabled() || config.shards() != null) {
        Path scratch = config.data().resolve("feeds").resolve(feed.name());
        try {
          Sinks.of(feed, scratch, Clock.systemUTC()).close();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  private static Stream<Alert> alerts(Feed feed, Clock clock) {
    return Alert.all("feeds", feed.plan().name(), feed.status().alerts(feed.plan(), clock.millis()))
        .stream();
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    List<Finding> findings =
        new ArrayList<>(server.ask("/v1/feeds", SUBJECT, "pinfold feed ls", FeedsPart::judge));
    for (FeedConfig feed : config.feeds().all()) {
      Sinks.quotaWarning(feed)
          .map(warning -> Finding.warning(SUBJECT, warning, "see docs/guides/warehouses.md"))
          .ifPresent(findings::add);
      if (feed.to() == SinkKind.POSTGRESQL) {
        findings.addAll(examineMemory(feed));
      }
    }
    return findings;
  }

  private static List<Finding> examineMemory(FeedConfig feed) {
    String name = feed.name() + ": ";
    try {
      PostgresMemory memory = PostgresMemory.read(Sinks.remote(feed), feed.there());
      return memory.warnings().isEmpty()
          ? List.of(Finding.ok(POSTGRESQL, name + memory.summary()))
          : memory.warnings().stream()
              .map(warning -> Finding.warning(POSTGRESQL, name + warning.found(), warning.advice()))
              .toList();
    } catch (IOException e) {
      return List.of(
          Finding.warning(
              POSTGRESQL,
              name + "cannot read the memory settings: " + e.getMessage(),
              "check the server and the keys feeds." + feed.name() + ".*"));
    }
  }

  /// @param answer the response to `GET /v1/feeds`
  private static List<Finding> judge(JsonValue answer) {
    List<Finding> findings = new ArrayList<>();
    for (JsonValue feed : answer.asObject().required("feeds").asElements()) {
      String name = feed.asObject().required("name").asText();
      List<String> troubles =
          new ArrayList<>(feed.asObject().required("alerts").asTextMap().values());
      JsonValue failure = feed.asObject().optional("failure");
      if (troubles.isEmpty() && failure != null) {
        troubles.add(failure.asText());
      }
      findings.add(
          troubles.isEmpty()
              ? Finding.ok(SUBJECT, name + " is " + feed.asObject().required("state").asText())
              : Finding.warning(
                  SUBJECT, name + ": " + String.join("; ", troubles), "see docs/guides/feeds.md"));
    }
    return findings;
  }
}
