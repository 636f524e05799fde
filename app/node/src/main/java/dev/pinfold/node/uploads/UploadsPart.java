package dev.pinfold.node.uploads;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.http.Routes;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.uploads.PartDirectory;
import dev.pinfold.http.uploads.RemoteParts;
import dev.pinfold.http.uploads.ResumableUploads;
import dev.pinfold.http.uploads.UploadLinks;
import dev.pinfold.http.uploads.UploadsResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.documents.PinReader;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.pins.service.Services;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The upload routes of the admin API, and the cleanup of resumable uploads.
///
/// @param members null unless the server is a running member of a replicated cluster
public record UploadsPart(@Nullable RemoteParts members) implements Part {

  static final Duration SWEEP = Duration.ofSeconds(10);

  private static final Duration RECORD_SWEEP = Duration.ofMinutes(10);

  /// A sweep pauses for at least this multiple of its duration.
  private static final int PAUSE_FACTOR = 20;

  @Override
  public Routes<?> routes() {
    return UploadsResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context -> start(config, context);
  }

  private Running start(NodeConfig config, Context context) {
    Services services = context.store().services();
    UploadHandler handler = new UploadHandler(context.uploads());
    ResumableUploads resumable =
        new ResumableUploads(
            services,
            handler,
            context.spool(),
            new PartDirectory(config.data()),
            members,
            MemoryPool.ofProcess());
    context.closing().add("resumable uploads", resumable::close);
    // The first sweep restores the reservations of spool space.
    repeat("upload-sweep", Duration.ZERO, SWEEP, resumable::sweep, context.closing());
    repeat("upload-records", SWEEP, RECORD_SWEEP, resumable::sweepRecords, context.closing());
    UploadLinks links =
        new UploadLinks(
            config.ipfs().gatewayUrl(),
            Map.of(
                "admin",
                new UploadLinks.Port(config.admin().url(), config.admin().endpoint().tls() != null),
                "pinning",
                new UploadLinks.Port(
                    config.pinning().url(), config.pinning().endpoint().tls() != null)),
            config.store() == StoreKind.CQL);
    return new Running(
        UploadsResource.ROUTES.bind(
            new UploadsResource(services, handler, resumable, links, config.cluster().owner())),
        List::of,
        new UploadMetrics(context.spool(), resumable));
  }

  /// Starts a cleanup task.
  static void repeat(
      String name, Duration delay, Duration interval, Runnable sweep, Closing closing) {
    PeriodicTask task =
        new PeriodicTask(
            name,
            () -> {
              long start = System.nanoTime();
              sweep.run();
              return Duration.ofNanos(
                  Math.max(interval.toNanos(), (System.nanoTime() - start) * PAUSE_FACTOR));
            },
            interval);
    closing.add(name, task::close);
    task.startAfter(delay);
  }

  /// Deletes a member's orphaned files while it is not the leader, too.
  public static void sweepFiles(PartDirectory parts, PinReader pins, Clock clock, Closing closing) {
    repeat(
        "upload-files",
        SWEEP,
        SWEEP,
        () -> {
          List<String> files = parts.idleFiles(clock.instant());
          if (!files.isEmpty()) {
            pins.catchUp();
            pins.read(services -> parts.deleteOrphans(files, services.registry()));
          }
        },
        closing);
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    return List.of();
  }
}
