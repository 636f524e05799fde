package dev.pinfold.node.backup;

import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.ProblemException;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.http.Router;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.parts.ContentBackupResource;
import dev.pinfold.http.admin.parts.ContentBackups;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.ContentBackupConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The backup of the pinned content to `backup.content.to`.
public final class ContentBackupPart implements Part {
  private static final String SOURCE = "content_backup";
  private static final String MANUAL = "see docs/guides/content-backup.md";

  @Override
  public Routes<?> routes() {
    return ContentBackupResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context -> start(config.contentBackup(), context);
  }

  private static Running start(@Nullable ContentBackupConfig config, Context context) {
    if (config == null) {
      return new Running(bind(null, context), List::of);
    }
    StartingContentBackup backup =
        new StartingContentBackup(
            config,
            context.optional(
                SOURCE, "", started -> ContentBackupWork.start(config, context, started)));
    return new Running(
        bind(backup, context),
        // A failed start is already reported as `not_started`.
        () ->
            backup.work().get() == null
                ? List.of()
                : Alert.all(SOURCE, "", backup.status().alerts()),
        new ContentBackupMetrics(backup));
  }

  private static Router bind(@Nullable ContentBackups backups, Context context) {
    return ContentBackupResource.ROUTES.bind(new ContentBackupResource(backups, context.audit()));
  }

  @Override
  public void check(NodeConfig config) {
    ContentBackupConfig content = config.contentBackup();
    if (content != null) {
      try (Target target = Archives.target(content)) {
        ContentArchive.check(target, Archives.key(content.key()));
      }
    }
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    ContentBackupConfig content = config.contentBackup();
    if (content == null) {
      return List.of();
    }
    List<Finding> findings =
        new ArrayList<>(
            server.alerts(SOURCE, "pinfold backup status", "no alert is firing", MANUAL));
    try {
      check(config);
      findings.add(Finding.ok(SOURCE, content.to() + " is readable"));
    } catch (ProblemException e) {
      findings.add(Finding.failed(SOURCE, e.problem().message(), MANUAL));
    }
    BackupConfig pins = config.backup();
    if (pins != null && content.keep().compareTo(pins.keep().everyMoment()) < 0) {
      findings.add(
          Finding.warning(
              SOURCE,
              "a point-in-time restore can contain pins whose content has expired",
              "raise backup.content.keep to backup.keep-moments"));
    }
    if (!config.countHealth()) {
      findings.add(
          Finding.warning(
              SOURCE,
              "pins whose holders are all down are not restored until they are reallocated",
              "enable count-health"));
    }
    return findings;
  }
}
