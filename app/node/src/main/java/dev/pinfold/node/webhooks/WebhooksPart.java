package dev.pinfold.node.webhooks;

import dev.pinfold.base.access.AddressPolicy;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.feeds.webhooks.Dispatcher;
import dev.pinfold.feeds.webhooks.DispatcherStatus;
import dev.pinfold.feeds.webhooks.Webhooks;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.parts.WebhooksResource;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.WebhooksConfig;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.Store;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Webhooks for the events of owners.
///
/// @param members null unless a cluster member is running in this process
public record WebhooksPart(@Nullable OtherServers members) implements Part {

  private static final String SOURCE = "webhooks";
  private static final Duration GAP_ALERT = Duration.ofHours(1);

  @Override
  public Routes<?> routes() {
    return WebhooksResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context -> start(config.webhooks(), context);
  }

  private Running start(WebhooksConfig config, Context context) {
    Services services = context.store().services();
    Serving serving = context.store().mover().serving();
    Supplier<MovablePinStore> stores = () -> serving.now().pins();
    HttpTransport transport =
        new HttpTransport(new AddressPolicy(config.allowedNetworks()), config.timeout());
    context.closing().add("webhook client", transport::close);
    WebhookKeys keys =
        new WebhookKeys(
            context.store().config(), services.registry(), otherServers(context.store()));
    Dispatcher dispatcher =
        new Dispatcher(services, stores, serving::lastSwitch, transport, keys, config.delivery());
    context.closing().add("webhooks", dispatcher::close);
    dispatcher.start();
    Webhooks webhooks = new Webhooks(services, stores, transport, keys);
    services.departures().onRemoval(webhooks::removeAll);
    services.quotaEvents().listen(webhooks::quotaExceeded);
    services.quotaEvents().listenToEgress(webhooks::warnAboutEgress);
    return new Running(
        WebhooksResource.ROUTES.bind(
            new WebhooksResource(webhooks, services.owners(), context.audit())),
        () -> alerts(dispatcher.status(), dispatcher.keyAlert(), services.clock().millis()),
        new WebhookMetrics(dispatcher));
  }

  private OtherServers otherServers(Store store) {
    if (members != null) {
      return members;
    }
    return digest -> {
      CqlPinStore keyspace = store.backends().cqlStore();
      return keyspace == null
          ? List.of()
          : KeyRoster.exchange(
              store.services().registry(), Backends.name(), digest, keyspace.otherNodes());
    };
  }

  static List<Alert> alerts(DispatcherStatus status, @Nullable String keyAlert, long now) {
    Map<String, String> alerts = new TreeMap<>();
    if (keyAlert != null) {
      alerts.put("webhook_key", keyAlert);
    }
    if (status.failing() > 0) {
      alerts.put(
          "webhook_failing",
          "webhooks whose deliveries have all failed for an hour: " + status.failing());
    }
    if (status.overflowing() > 0) {
      alerts.put(
          "webhook_events_missed",
          "webhooks that dropped messages from a full queue: " + status.overflowing());
    } else if (now - status.gapAt() < GAP_ALERT.toMillis()) {
      alerts.put(
          "webhook_events_missed",
          "events may be missing, because the store was restored or migrated, the change log had"
              + " a gap, or too many pins were unavailable; receivers were notified");
    }
    if (status.stalled() != null) {
      alerts.put("webhooks_stalled", "cannot collect events: " + status.stalled());
    }
    return Alert.all(SOURCE, "", alerts);
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    return server.alerts(
        SOURCE, "pinfold webhook ls", "no alert is firing", "see docs/guides/webhooks.md");
  }
}
