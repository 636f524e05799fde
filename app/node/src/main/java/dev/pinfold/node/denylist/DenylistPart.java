package dev.pinfold.node.denylist;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.gateway.Takedowns;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.parts.Denylist;
import dev.pinfold.http.admin.parts.DenylistResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.pins.service.Services;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The denylist of `denylist.files`.
public final class DenylistPart implements Part {

  private static final String SOURCE = "denylist";
  private static final Duration POLL = Duration.ofSeconds(1);

  @Override
  public Routes<?> routes() {
    return DenylistResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context -> {
      Services services = context.store().services();
      StoredBaselines baselines = new StoredBaselines(services.registry(), config.denylistFiles());
      DenylistFiles denylist =
          new DenylistFiles(
              config.denylistFiles(), baselines::get, copies(config, true), services.clock());
      Runnable onTakedown = () -> context.takedownListeners().forEach(Runnable::run);
      if (!config.denylistFiles().isEmpty()) {
        services.pins().filter(denylist);
        PeriodicTask reload =
            reloading(denylist, onTakedown, () -> baselines.save(denylist.baselines()));
        context.closing().add("denylist", reload::close);
        reload.startAfter(Duration.ZERO);
      }
      return new Running(
          DenylistResource.ROUTES.bind(
              new DenylistResource(
                  denylist, services, context.uploads(), context.audit(), onTakedown)),
          () -> alerts(denylist),
          new DenylistMetrics(denylist));
    };
  }

  /// Keeps the copies current on a follower, which loads the files only if it has a gateway.
  @Override
  public void check(NodeConfig config) {
    LastValidCopies copies = copies(config, true);
    for (Path file : config.denylistFiles()) {
      if (!copies.isCurrent(file)) {
        var _ = new DenylistFile(file, Baseline.NONE, copies, Clock.systemUTC());
      }
    }
  }

  private static LastValidCopies copies(NodeConfig config, boolean writable) {
    return new LastValidCopies(config.data().resolve("denylists"), writable);
  }

  /// Loads the denylist for the gateway, which also runs on followers, and keeps it current.
  /// @param onReload runs after a file has been read again
  public static Supplier<Takedowns> takedowns(
      NodeConfig config, Clock clock, Runnable onReload, Closing closing) {
    if (config.denylistFiles().isEmpty()) {
      return () -> (_, _) -> false;
    }
    DenylistFiles denylist = new DenylistFiles(config.denylistFiles(), copies(config, true), clock);
    PeriodicTask reload = reloading(denylist, onReload, () -> {});
    closing.add("gateway denylist", reload::close);
    reload.startAfter(POLL);
    return denylist::snapshot;
  }

  /// Applies the denylist to the services of an offline command.
  public static void enforce(NodeConfig config, Services services) {
    if (!config.denylistFiles().isEmpty()) {
      services
          .pins()
          .filter(
              new DenylistFiles(config.denylistFiles(), copies(config, false), services.clock()));
    }
  }

  private static PeriodicTask reloading(
      DenylistFiles denylist, Runnable onReload, Runnable afterPoll) {
    return PeriodicTask.every(
        "denylist",
        POLL,
        () -> {
          List<Denylist.FileStatus> before = denylist.files();
          denylist.poll();
          if (!denylist.files().equals(before)) {
            onReload.run();
          }
          afterPoll.run();
        });
  }

  private static List<Alert> alerts(Denylist denylist) {
    List<Alert> alerts = new ArrayList<>();
    for (Denylist.FileStatus file : denylist.files()) {
      if (file.error() != null) {
        alerts.add(new Alert(SOURCE, "denylist_invalid", file.path(), file.error()));
      }
    }
    return alerts;
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    return new DenylistFiles(config.denylistFiles(), copies(config, false), Clock.systemUTC())
        .files().stream()
            .map(
                file ->
                    file.error() == null
                        ? Finding.ok(SOURCE, file.path() + " has " + file.rules() + " rules")
                        : Finding.warning(
                            SOURCE,
                            file.path() + ": " + file.error(),
                            "see docs/guides/denylist.md"))
            .toList();
  }
}
