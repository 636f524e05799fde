package dev.pinfold.cli.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.LogicalArchiver;
import dev.pinfold.backup.LogicalRestoration;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.Timeline;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.documents.HomeLayout;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.node.backup.ShardRestore;
import dev.pinfold.pinbackup.DocumentArchive;
import dev.pinfold.shards.Cluster;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Restores the continuous backup of sharded documents into a running cluster.
///
/// @param root the archive at `backup.to`
/// @param regions the regions that replace those in the backup, by home
public record ClusterRestore(
    CommonOptions common, Archive root, Cluster cluster, Map<String, String> regions) {

  /// Creates a backup's homes. A cluster that cannot have them rejects this before it stops
  /// serving.
  public void adoptHomes(@Nullable HomeLayout layout) {
    List<HomeLayout.Entry> homes = layout == null ? List.of() : layout.homes();
    for (String name : regions.keySet()) {
      if (homes.stream().noneMatch(home -> home.name().equals(name))) {
        throw common.usage("--home names " + name + ", but the backup has no such home");
      }
    }
    if (layout != null) {
      cluster
          .homes()
          .adopt(
              new HomeLayout(
                  layout.hash(),
                  homes.stream()
                      .map(
                          home ->
                              new HomeLayout.Entry(
                                  home.name(),
                                  regions.getOrDefault(home.name(), home.region()),
                                  home.firstSlot()))
                      .toList()));
      regions.forEach(cluster.homes()::move);
    }
  }

  /// Returns whether the archive has a continuous backup of another cluster. The latest state in a
  /// cluster's own backup is the one that it already has.
  public boolean hasOtherCluster() {
    List<Timeline.Stretch> windows = DocumentArchive.SHARDED.in(root).timeline().stretches();
    return !windows.isEmpty() && !windows.getLast().branch().equals(cluster.database().identity());
  }

  /// Returns the result message if the cluster has already restored this request automatically, and
  /// otherwise null.
  public @Nullable String alreadyRestored(MomentOptions when) {
    Instant time =
        when.branch == null
            ? cluster.scheduledRestore().restoredFor(ShardRestore.request(root, when.text()))
            : null;
    return time == null
        ? null
        : "documents restored as of " + time + " together with the pins; nothing was changed";
  }

  /// Restores a point in time, and lets the cluster continue the archive.
  ///
  /// @param merge whether the cluster may already have documents
  /// @return the result message
  public String run(Moment moment, boolean merge) {
    Archive archive = DocumentArchive.SHARDED.in(root);
    if (DocumentArchive.at(root, moment) == DocumentArchive.LOCAL) {
      throw common.usage(
          "at that time the documents were on a single server: restore them with \"pinfold restore"
              + " --only documents\", and copy them with \"pinfold cluster load\"");
    }
    try (Progress progress = common.output().progress("MiB", 0)) {
      LogicalRestoration restoration =
          new LogicalRestoration(
              ArchiveOptions.restoration(archive, common, progress),
              Catalog::idInCopy,
              message ->
                  common.output().note(Json.object("warning", message), "warning: " + message));
      // A wrong time or key is rejected before the cluster stops serving.
      restoration.require(moment);
      adoptHomes(restoration.homes(moment));
      Restoration.Restored restored =
          cluster.fill(
              merge,
              shards -> {
                Restoration.Restored done = restoration.run(moment, shards);
                LogicalArchiver.inherit(shards, archive);
                return done;
              });
      return "documents restored as of "
          + restored.time()
          + (restored.beforeGap() ? "; the backup has a gap after this point" : "");
    }
  }
}
