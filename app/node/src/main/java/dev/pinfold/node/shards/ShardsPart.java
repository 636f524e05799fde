package dev.pinfold.node.shards;

import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.parts.ShardsResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ShardsConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.doctor.CertificateCheck;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.shards.ShardNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node of a sharded document cluster.
public final class ShardsPart implements Part {

  private static final String SUBJECT = "shards";
  private static final String MANUAL = "see docs/operations/sharding.md";

  private static final Logger LOG = LoggerFactory.getLogger(ShardsPart.class);
  private static final String OWN_PINS =
      "this shard node accepts pins into a store of its own, which other nodes do not share";
  private static final String OWN_PINS_REMEDY =
      "use store: replicated or store: cql, or set cluster.enabled and pinning.enabled to false";

  @Override
  public Routes<?> routes() {
    return ShardsResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return context -> {
      DocumentStore documents = context.documents();
      ShardNode node = documents == null ? null : documents.node();
      if (node == null) {
        return new Running(
            ShardsResource.ROUTES.bind(new ShardsResource(null, context.audit())), List::of);
      }
      if (hasOwnPins(config)) {
        LOG.warn("{}: {}", OWN_PINS, OWN_PINS_REMEDY);
      }
      // A cluster member exports the metrics in every role, and stays ready for pin requests.
      boolean standalone = config.replicated() == null;
      if (standalone) {
        context.readiness().check(SUBJECT, node::unready);
        context.readiness().checkShards(node::catchingUp);
      }
      return new Running(
          ShardsResource.ROUTES.bind(new ShardsResource(new ShardsPort(node), context.audit())),
          () -> Alert.all(SUBJECT, "", node.status().alerts()),
          standalone ? List.of(new ShardMetrics(node::status)) : List.of());
    };
  }

  private static boolean hasOwnPins(NodeConfig config) {
    return config.store() == StoreKind.EMBEDDED
        && (config.cluster().endpoint().enabled() || config.pinning().endpoint().enabled());
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    ShardsConfig shards = config.shards();
    if (shards == null) {
      return List.of();
    }
    // Unlike /v1/shards, the alerts can be read while the shard directory is unavailable.
    List<Finding> findings =
        new ArrayList<>(
            server.alerts(SUBJECT, "pinfold cluster shards", "no shard alert is firing", MANUAL));
    if (hasOwnPins(config)) {
      findings.add(Finding.warning("pins", OWN_PINS, OWN_PINS_REMEDY));
    }
    if (shards.tls() != null && config.replicated() == null) {
      findings.add(CertificateCheck.examine(SUBJECT, "node", shards.tls(), now));
    }
    return findings;
  }
}
