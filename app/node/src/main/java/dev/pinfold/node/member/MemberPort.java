package dev.pinfold.node.member;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.admin.parts.Membership;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.ReplicatedConfig;
import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.Report;
import dev.pinfold.shards.ShardNode;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Adapts a cluster [Member] to the admin API's [Membership] interface.
/// @param shards the member's shard node; null if it serves no documents
public record MemberPort(
    Member member, MemberAlerts memberAlerts, ReplicatedConfig config, @Nullable ShardNode shards)
    implements Membership {

  @Override
  public void status(JsonWriter json) {
    ClusterStatus status = member.status();
    Report self = status.self();
    json.beginObject().text("member", self.name()).text("state", self.state().word());
    if (!self.cluster().isEmpty()) {
      json.text("id", self.cluster())
          .number("format", self.charter().format())
          .text("comparison", time(self.charter().compared()));
    }
    if (status.leader() != null) {
      json.text("leader", status.leader().name()).number("term", status.leader().term());
    }
    json.beginArray("members");
    status.members().forEach(one -> print(one, status, json));
    json.endArray().texts("alerts", memberAlerts.firing(status));
    if (shards != null) {
      print(shards, status, json);
    }
    json.endObject();
  }

  private static void print(ShardNode shards, ClusterStatus cluster, JsonWriter json) {
    ShardNode.Status status = shards.status();
    Map<String, Integer> replicas = shards.replicasByNode();
    json.beginObject("documents").number("shards", status.shards()).beginObject("replicas");
    replicas.forEach((node, count) -> json.number(node, count));
    Map<String, String> alerts = new LinkedHashMap<>(status.alerts());
    String unready = shards.unready();
    if (unready != null && alerts.isEmpty()) {
      alerts.put("leader", unready);
    }
    Set<String> members = cluster.self().charter().members().keySet();
    replicas.forEach(
        (node, count) -> {
          if (count > 0 && !members.contains(node)) {
            alerts.merge(
                "node",
                node + " has shard replicas but is not a member: add it or drain it",
                (a, b) -> a + "; " + b);
          }
        });
    json.endObject().texts("alerts", alerts).endObject();
  }

  private static void print(ClusterStatus.Seen one, ClusterStatus status, JsonWriter json) {
    json.beginObject()
        .text("name", one.name())
        .text("address", one.address())
        .text("state", one.state());
    if (!one.reason().isEmpty()) {
      json.text("reason", one.reason());
    }
    if (one.report() != null) {
      json.number("format", one.report().format());
    }
    Report.Progress progress = one.progress();
    if (progress != null) {
      json.number("term", progress.term())
          .number("commit", progress.commit())
          .number("lag", status.lag(progress))
          .number("log_bytes", progress.logBytes());
      if (!progress.fingerprint().isEmpty()) {
        json.text("compared", time(progress.compared()))
            .text("fingerprint", progress.fingerprint());
      }
    }
    json.endObject();
  }

  private static String time(long millis) {
    return Rfc3339.format(Instant.ofEpochMilli(millis));
  }

  @Override
  public Map<String, String> alerts() {
    return memberAlerts.firing(member.status());
  }

  @Override
  public void add(String name, String address) {
    MemberAddress added = MemberAddress.of(name + "=" + address);
    if (!added.hasValidHost()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_MEMBER,
              MemberAddress.INVALID_HOST + ": use an IP address or another name"));
    }
    if (!config.protects(added.address())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_MEMBER,
              "cannot add a member on another machine without TLS; set replicated.tls on all"
                  + " members"));
    }
    member.administration().add(added.name(), added.address().toString());
  }

  @Override
  public void remove(String name) {
    Integer replicas = shards == null ? null : shards.replicasByNode().get(name);
    if (replicas != null && replicas > 0) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.MEMBER_HAS_SHARDS,
              name
                  + " has "
                  + replicas
                  + " shard replicas; run `pinfold cluster drain "
                  + name
                  + "`, which moves them and then removes the member"));
    }
    member.administration().remove(name);
    if (shards != null && replicas != null) {
      // This keeps new replicas off the node, and removes it from the shard map once it stops.
      shards.cluster().drain(name, true);
    }
  }

  @Override
  public void transfer(String name) {
    member.administration().transfer(name);
  }

  @Override
  public void compare() {
    member.administration().compare();
  }
}
