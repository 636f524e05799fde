package dev.pinfold.node.member;

import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.replication.Report;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Metrics of a cluster member. A scrape does not contact other members.
public record MemberMetrics(Supplier<ClusterStatus> cluster, MemberAlerts memberAlerts)
    implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    ClusterStatus status = cluster.get();
    Map<String, String> alerts = memberAlerts.firing(status);
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_member_alert",
        "1 while the cluster alert is firing, otherwise 0.",
        "alert",
        MemberAlerts.NAMES.stream()
            .collect(Collectors.toMap(name -> name, name -> alerts.containsKey(name) ? 1 : 0)));
    scrape.gauges(
        "pinfold_member_up",
        "1 if this member sees the labelled member as leader or follower, otherwise 0.",
        "member",
        status.members().stream()
            .collect(Collectors.toMap(ClusterStatus.Seen::name, member -> member.isIn() ? 1 : 0)));
    scrape.gauge(
        "pinfold_member_leads",
        "1 while this member is the leader, otherwise 0.",
        status.self().state() == Report.State.LEADER ? 1 : 0);
    scrape.counter(
        "pinfold_member_checkpoint_bytes",
        "Checkpoint bytes received by this member.",
        status.checkpointBytes());
    Report.Progress progress = status.self().progress();
    if (progress != null) {
      scrape.gauge(
          "pinfold_member_term",
          "Current Raft term. It increases with each election.",
          progress.term());
      scrape.gauge(
          "pinfold_member_lag_commits",
          "Replication lag of this member, in commits.",
          status.lag(progress));
      scrape.gauge("pinfold_member_log_bytes", "Raft log size in bytes.", progress.logBytes());
    }
    if (status.staleness() != null) {
      scrape.gauge(
          "pinfold_member_staleness_seconds",
          "Upper bound on the age of the oldest change that this member has not applied, in"
              + " seconds.",
          status.staleness().toMillis() / 1e3);
    }
    return scrape.build();
  }
}
