package dev.pinfold.node.member;

import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.parts.ClusterResource;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ReplicatedConfig;
import dev.pinfold.node.doctor.CertificateCheck;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replication of the pin store. The member itself outlives this part, which ends with a leader
/// term.
///
/// @param membership null unless a cluster member is running in this process
public record ReplicationPart(@Nullable MemberPort membership) implements Part {

  private static final String SUBJECT = "cluster";

  private static final String MANUAL = "see docs/operations/high-availability.md";

  @Override
  public Routes<?> routes() {
    return ClusterResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    StandaloneConversion.ofLastMember(config);
    return context ->
        new Running(
            ClusterResource.ROUTES.bind(new ClusterResource(membership, context.audit())),
            this::alerts);
  }

  private List<Alert> alerts() {
    List<Alert> alerts = new ArrayList<>();
    if (membership != null) {
      alerts.addAll(Alert.all("members", "", membership.alerts()));
      alerts.addAll(membership.memberAlerts().ofOthersTasks());
    }
    return alerts;
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    if (config.replicated() == null) {
      return List.of();
    }
    List<Finding> findings =
        new ArrayList<>(
            server.askLocally(
                "/v1/cluster", SUBJECT, "pinfold cluster status", ReplicationPart::judge));
    findings.add(examineTls(config.replicated(), now));
    return List.copyOf(findings);
  }

  private static Finding examineTls(ReplicatedConfig config, Instant now) {
    if (config.tls() != null) {
      return CertificateCheck.examine(SUBJECT, "member", config.tls(), now);
    }
    return config.plaintext()
        ? Finding.warning(
            SUBJECT,
            "anyone who can reach " + config.listen() + " can read and change all data",
            "set replicated.tls")
        : Finding.ok(
            SUBJECT, "this member is " + config.self() + "; all members are on this machine");
  }

  /// @param answer the response to `GET /v1/cluster`
  private static List<Finding> judge(JsonValue answer) {
    List<Finding> findings = new ArrayList<>();
    answer
        .asObject()
        .required("alerts")
        .asTextMap()
        .forEach((name, alert) ->
            findings.add(
                name.equals("leader")
                    ? Finding.failed(SUBJECT, alert, MANUAL)
                    : Finding.warning(SUBJECT, alert, MANUAL)));
    int members = answer.asObject().required("members").asElements().size();
    if (members < 3) {
      findings.add(
          Finding.warning(
              SUBJECT,
              "a cluster with fewer than three members cannot tolerate a failure",
              "add members with `pinfold cluster add`"));
    } else if (findings.isEmpty()) {
      findings.add(
          Finding.ok(
              SUBJECT,
              "all "
                  + members
                  + " members are up; the leader is "
                  + answer.asObject().required("leader").asText()));
    }
    return findings;
  }
}
