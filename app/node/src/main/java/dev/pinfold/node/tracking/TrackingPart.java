package dev.pinfold.node.tracking;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.parts.TrackedNamesResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.names.NameError;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.tracking.NameScheduler;
import dev.pinfold.pins.tracking.TrackedNames;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Pins that track an IPNS or DNSLink name.
public final class TrackingPart implements Part {

  private static final String SOURCE = "tracking";
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

  @Override
  public Routes<?> routes() {
    return TrackedNamesResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context -> start(config, context);
  }

  private static Running start(NodeConfig config, Context context) {
    Services services = context.store().services();
    Serving serving = context.store().mover().serving();
    URI api = config.ipfs().addApi();
    KuboClient kubo =
        api == null
            ? null
            : new KuboClient(api, config.ipfs().authorizationHeader(), KuboTimeouts.DEFAULT);
    if (kubo != null) {
      context.closing().add("name resolver", kubo::close);
    }
    ExecutorService attempts =
        Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("tracked-name").factory());
    NameScheduler scheduler =
        new NameScheduler(
            services,
            new DaemonResolver(kubo),
            config.tracking(),
            () -> serving.name().equals(StoreKind.CQL.word()),
            attempts,
            new Random());
    PeriodicTask ticks =
        new PeriodicTask("tracked-names", scheduler::tick, AFTER_FAILURE).on(Thread.ofVirtual());
    context
        .closing()
        .add(
            "tracked names",
            () -> {
              ticks.finish();
              scheduler.stop();
              attempts.shutdownNow();
              attempts.close();
            });
    ticks.start();
    return new Running(
        TrackedNamesResource.ROUTES.bind(
            new TrackedNamesResource(
                new TrackedNames(services, scheduler, config.tracking()),
                services,
                kubo != null,
                config.pinning().highestPriority(),
                config.cluster().owner(),
                context.audit())),
        () -> alerts(scheduler.status()),
        new TrackingMetrics(scheduler));
  }

  static List<Alert> alerts(NameScheduler.Status status) {
    NameError outage = status.outage();
    return outage == null
        ? List.of()
        : Alert.all(
            SOURCE,
            "",
            Map.of(
                "name_resolution_failing",
                "no tracked name has resolved for ten minutes; the last error was "
                    + outage.code()));
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    return config.ipfs().addApi() == null
        ? List.of()
        : server.alerts(
            SOURCE, "pinfold track ls", "no alert is firing", "see docs/guides/tracking-names.md");
  }
}
