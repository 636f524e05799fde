package dev.pinfold.node.shards;

import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.parts.ShardsResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ShardsConfig;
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

/// A node of a sharded document cluster.
public final class ShardsPart implements Part {

  private static final String SUBJECT = "shards";
  private static final String MANUAL = "see docs/operations/sharding.md";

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
    if (shards.tls() != null && config.replicated() == null) {
      findings.add(CertificateCheck.examine(SUBJECT, "node", shards.tls(), now));
    }
    return List.copyOf(findings);
  }
}
