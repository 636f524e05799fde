package dev.pinfold.node.shards;

import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.ShardsResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ShardsConfig;
import dev.pinfold.node.doctor.CertificateCheck;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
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
      if (config.shards() == null) {
        return new Running(
            ShardsResource.ROUTES.bind(new ShardsResource(null, context.audit())), List::of);
      }
      ShardsPort shards = ShardsPort.start(config.shards(), config.data());
      ShardNode node = shards.node();
      context.closing().add(SUBJECT, node::close);
      context.readiness().check(SUBJECT, node::unready);
      return new Running(
          ShardsResource.ROUTES.bind(new ShardsResource(shards, context.audit())),
          () -> Alert.all(SUBJECT, "", node.status().alerts()),
          List.of(new ShardMetrics(node::status)),
          () -> node.cluster().database());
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
    if (shards.tls() != null) {
      findings.add(CertificateCheck.examine(SUBJECT, "node", shards.tls(), now));
    }
    return findings;
  }
}
