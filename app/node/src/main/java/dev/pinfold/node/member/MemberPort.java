package dev.pinfold.node.member;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.admin.Membership;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.node.config.ReplicatedConfig;
import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.Report;
import java.time.Instant;
import java.util.Map;

/// Adapts a cluster [Member] to the admin API's [Membership] interface.
public record MemberPort(Member member, ReplicatedConfig config) implements Membership {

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
    json.endArray().texts("alerts", status.alerts()).endObject();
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
    return member.status().alerts();
  }

  @Override
  public void add(String name, String address) {
    MemberAddress added = MemberAddress.of(name + "=" + address);
    if (!added.hasValidHost()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              "invalid_member",
              MemberAddress.INVALID_HOST + ": use an IP address or another name"));
    }
    if (!config.protects(added.address())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              "invalid_member",
              "cannot add a member on another machine without TLS; set replicated.tls on all"
                  + " members"));
    }
    member.administration().add(added.name(), added.address().toString());
  }

  @Override
  public void remove(String name) {
    member.administration().remove(name);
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
