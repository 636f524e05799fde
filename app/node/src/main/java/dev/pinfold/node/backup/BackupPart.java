package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Backups;
import dev.pinfold.backup.ChangeArchive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Timeline;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.parts.BackupResource;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.documents.UnfinishedDocuments;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.node.part.Part;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.Store;
import dev.pinfold.node.store.UnfinishedRestore;
import dev.pinfold.pinbackup.DocumentArchive;
import dev.pinfold.pinbackup.KeyspacePoint;
import dev.pinfold.pinbackup.PendingRestoreMark;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.shards.ShardNode;
import dev.pinfold.shards.router.InitialRestore;
import dev.pinfold.shards.router.RestoreMarker;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The backup of pins and documents, and the suspension of unpinning after a restore.
public final class BackupPart implements Part {

  private static final Logger LOG = LoggerFactory.getLogger(BackupPart.class);

  private static final String SUBJECT = "backup";

  private static final String MANUAL = "see docs/operations/backups.md";

  @Override
  public Routes<?> routes() {
    return BackupResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    BackupConfig backup = config.backup();
    if (backup != null && backup.restoreIfEmpty() && lacksDatabase(config)) {
      Backends.requireNoBulkLoad(config);
      try (Archive archive = Archives.open(backup)) {
        BackupRestore.ifEmpty(config, archive, () -> false);
      }
    } else if (backup != null && config.member() == null) {
      new LostStore(config, backup).requireDatabase();
    }
    return context -> {
      PendingRestoreMark.apply(config.databaseDirectory(), context.store().services());
      shardNode(context).ifPresent(node -> ShardRestore.start(context, node));
      if (mark(context).isCopy()) {
        LOG.warn(copyAlert(mark(context).role()));
      }
      if (backup == null || mark(context).role() == RestoreMark.Role.TEST_COPY) {
        return running(context, null, new RestoreMetrics(context));
      }
      StartingBackups backups =
          new StartingBackups(
              backup,
              context.optional(
                  SUBJECT, "", started -> BackupStartup.start(backup, context, started)),
              System.nanoTime());
      return running(context, backups, new RestoreMetrics(context), new BackupMetrics(backups));
    };
  }

  private static boolean lacksDatabase(NodeConfig config) {
    return !Database.isIn(config.databaseDirectory())
        || (config.mongodb().enabled()
            && config.shards() == null
            && !Database.isIn(DocumentStore.localDirectory(config)));
  }

  @Override
  public void check(NodeConfig config) {
    if (config.backup() != null) {
      try (Archive archive = Archives.open(config.backup())) {
        // Reading an object proves both the access and the key.
        String _ = archive.database();
      }
    }
  }

  @Override
  public void verifyNewCluster(NodeConfig config, BooleanSupplier stopping) {
    BackupConfig backup = config.backup();
    if (backup != null && backup.restoreIfEmpty()) {
      try (Archive archive = Archives.open(backup)) {
        BackupRestore.ifEmpty(config, archive, stopping);
      }
      UnfinishedRestore.requireNone(config);
      return;
    }
    if (backup != null) {
      new LostStore(config, backup).requireNewCluster();
    }
  }

  @Override
  public void verifyStore(Store store) {
    BackupConfig backup = store.config().backup();
    if (backup != null && store.config().member() == null) {
      LostStore lost = new LostStore(store.config(), backup);
      lost.requireKeyspace(store);
      lost.requireDocuments(store);
    }
  }

  private static Optional<ShardNode> shardNode(Context context) {
    return Optional.ofNullable(context.documents()).map(DocumentStore::node);
  }

  private static boolean awaitsDocuments(Context context) {
    return shardNode(context)
        .filter(node -> node.initialRestore() == InitialRestore.AWAITED)
        .isPresent();
  }

  private static RestoreMark mark(Context context) {
    return context.store().services().work().restoreMark();
  }

  private static Running running(
      Context context, @Nullable Backups work, MultiCollector... metrics) {
    Store store = context.store();
    BackupResource resource =
        new BackupResource(
            work,
            BackupStartup.identity(store),
            BackupCoverage.missing(store.config()),
            mark(context),
            store.pins(),
            context.audit());
    return new Running(BackupResource.ROUTES.bind(resource), () -> alerts(work, context), metrics);
  }

  private static List<Alert> alerts(@Nullable Backups work, Context context) {
    RestoreMark mark = mark(context);
    Map<String, String> alerts =
        new LinkedHashMap<>(work == null ? Map.of() : work.status().alerts());
    if (mark.holdsUnpins()) {
      alerts.put(
          "unpins_held",
          "unpins are held after a restore; review them, and run \"pinfold backup release-unpins\"");
    }
    if (mark.isCopy()) {
      alerts.put("restored_copy", copyAlert(mark.role()));
    }
    if (awaitsDocuments(context)) {
      alerts.put("documents_not_restored", RestoreMarker.AWAITED);
    }
    return Alert.all("backup", "", alerts);
  }

  private static String copyAlert(RestoreMark.Role role) {
    return role == RestoreMark.Role.TEST_COPY
        ? "this server is a test copy; it writes no backup, sends no webhooks and runs no feeds"
        : "this server is a restored copy; it sends no webhooks and runs no feeds until it acquires"
            + " the original's archive, or you run `pinfold backup declare-replacement`";
  }

  private record RestoreMetrics(Context context) implements MultiCollector {
    @Override
    public MetricSnapshots collect() {
      RestoreMark mark = mark(context);
      ScrapeBuilder scrape = new ScrapeBuilder();
      scrape.gauge(
          "pinfold_documents_not_restored",
          "1 while empty shards reject requests until an operator restores them, otherwise 0.",
          awaitsDocuments(context) ? 1 : 0);
      scrape.gauge(
          "pinfold_unpins_held",
          "1 while unpinning is suspended after a restore, otherwise 0.",
          mark.holdsUnpins() ? 1 : 0);
      scrape.gauge(
          "pinfold_restored_copy",
          "1 while webhooks and feeds are suspended on a restored copy, otherwise 0.",
          mark.isCopy() ? 1 : 0);
      return scrape.build();
    }
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    List<Finding> findings =
        new ArrayList<>(
            server.ask("/v1/backup", SUBJECT, "pinfold backup status", BackupPart::judge));
    if (config.backup() != null) {
      findings.addAll(examineArchive(config.backup()));
    }
    BackupCoverage.missing(config)
        .forEach((data, advice) ->
            findings.add(
                Finding.warning(SUBJECT, "no continuous backup covers the " + data, advice)));
    try {
      Backends.requireNoBulkLoad(config);
      UnfinishedRestore.requireNone(config);
      UnfinishedDocuments.requireNone(config);
    } catch (ProblemException e) {
      findings.add(
          Finding.failed(SUBJECT, e.problem().message(), "see docs/operations/restore.md"));
    }
    return findings;
  }

  /// Checks that the archive is readable. Writes nothing.
  private static List<Finding> examineArchive(BackupConfig config) {
    try (Archive archive = Archives.open(config)) {
      List<Timeline.Stretch> times =
          archive.database() == null ? List.of() : archive.timeline().stretches();
      ChangeArchive.Head head = new ChangeArchive(archive).head();
      List<Instant> ends =
          times.isEmpty()
              ? Export.list(archive).stream()
                  .map(export -> KeyspacePoint.latest(export, head))
                  .toList()
              : times.stream().map(Timeline.Stretch::to).toList();
      List<Finding> findings = new ArrayList<>();
      findings.add(
          Finding.ok(
              SUBJECT,
              archive.location()
                  + (ends.isEmpty()
                      ? " is readable and contains no backup yet"
                      : " can be restored up to " + ends.getLast())));
      DocumentArchive kind = DocumentArchive.at(archive, Moment.NEWEST);
      if (kind != null) {
        Instant end = kind.in(archive).timeline().stretches().getLast().to();
        findings.add(Finding.ok(SUBJECT, "the documents can be restored up to " + end));
      }
      return List.copyOf(findings);
    } catch (ProblemException e) {
      return List.of(Finding.failed(SUBJECT, e.problem().message(), MANUAL));
    }
  }

  /// @param answer the response to `GET /v1/backup`
  private static List<Finding> judge(JsonValue answer) {
    List<Finding> findings = new ArrayList<>();
    JsonValue backup = answer.asObject().optional("backup");
    if (backup != null) {
      backup
          .asObject()
          .required("alerts")
          .asTextMap()
          .values()
          .forEach(alert -> findings.add(Finding.warning(SUBJECT, alert, MANUAL)));
    }
    JsonValue restored = answer.asObject().optional("restored");
    JsonValue role = restored == null ? null : restored.asObject().optional("role");
    if (role != null && !role.asText().equals(RestoreMark.Role.REPLACEMENT.word())) {
      findings.add(
          Finding.warning(
              SUBJECT,
              "webhooks and feeds are suspended on this restored copy",
              "see docs/operations/restore.md"));
    }
    if (restored != null && restored.asObject().required("unpins_held").asBool()) {
      findings.add(
          Finding.warning(
              SUBJECT,
              "unpinning is suspended after a restore",
              "verify the restored pins, then run `pinfold backup release-unpins`"));
    }
    return findings;
  }
}
