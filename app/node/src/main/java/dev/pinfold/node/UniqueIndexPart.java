package dev.pinfold.node;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.http.Router;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.mongo.store.UniqueIndexAudit;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.node.part.Part;
import dev.pinfold.shards.ShardNode;
import dev.pinfold.shards.router.InitialRestore;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises the alert `unique_index_violated` while documents from a rollback violate a unique index.
final class UniqueIndexPart implements Part {
  private static final Logger LOG = LoggerFactory.getLogger(UniqueIndexPart.class);
  private static final String SOURCE = "documents";

  @Override
  public Routes<?> routes() {
    return new Routes<>();
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context -> {
      DocumentStore documents = context.documents();
      if (documents == null) {
        return new Running(Router.EMPTY, List::of);
      }
      Monitor monitor = new Monitor(documents);
      context.closing().add("index audit", monitor.task::close);
      monitor.task.start();
      return new Running(Router.EMPTY, () -> monitor.alerts, monitor);
    };
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    return config.mongodb().enabled()
        ? server.alerts(
            SOURCE,
            "pinfold db check",
            "no unique index is violated",
            "see docs/operations/upgrading.md")
        : List.of();
  }

  private static final class Monitor implements MultiCollector {
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);

    /// The pause after an audit with findings is at least this multiple of its duration.
    private static final int PAUSE_FACTOR = 10;

    private final DocumentStore documents;
    private final UniqueIndexAudit audit;
    private final Backoff intervals = new Backoff(INTERVAL_MIN, Duration.ofMinutes(1));
    private final PeriodicTask task =
        new PeriodicTask("index-audit", this::step, Duration.ofMinutes(1));
    private volatile List<Alert> alerts = List.of();

    Monitor(DocumentStore documents) {
      this.documents = documents;
      this.audit = new UniqueIndexAudit(documents.database());
    }

    private Duration step() {
      ShardNode node = documents.node();
      if (node != null
          && (node.unready() != null || node.initialRestore() != InitialRestore.NONE)) {
        return INTERVAL_MIN;
      }
      long start = System.nanoTime();
      List<Alert> found =
          audit.run().entrySet().stream()
              .map(
                  each ->
                      new Alert(SOURCE, "unique_index_violated", each.getKey(), each.getValue()))
              .toList();
      found.stream()
          .filter(alert -> !alerts.contains(alert))
          .forEach(alert -> LOG.warn(alert.message()));
      alerts = found;
      return intervals
          .next()
          .plusNanos(found.isEmpty() ? 0 : PAUSE_FACTOR * (System.nanoTime() - start));
    }

    @Override
    public MetricSnapshots collect() {
      ScrapeBuilder scrape = new ScrapeBuilder();
      scrape.gauge(
          "pinfold_unique_indexes_violated",
          "Number of unique document indexes that have duplicates or are not enforced after a rollback.",
          alerts.size());
      return scrape.build();
    }
  }
}
