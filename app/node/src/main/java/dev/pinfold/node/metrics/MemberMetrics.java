package dev.pinfold.node.metrics;

import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.replication.Report;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The figures of a member of a cluster. A scrape asks no other member.
record MemberMetrics(Supplier<ClusterStatus> cluster) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    ClusterStatus status = cluster.get();
    Map<String, String> alerts = status.alerts();
    Figures figures = new Figures();
    figures.gauges(
        "pinfold_member_alert",
        "1 while an alert of the cluster is going on.",
        "alert",
        ClusterStatus.ALERTS.stream()
            .collect(Collectors.toMap(name -> name, name -> alerts.containsKey(name) ? 1 : 0)));
    figures.gauges(
        "pinfold_member_up",
        "1 for each member that leads or follows, as this one sees it.",
        "member",
        status.members().stream()
            .collect(Collectors.toMap(ClusterStatus.Seen::name, member -> member.isIn() ? 1 : 0)));
    figures.gauge(
        "pinfold_member_leads",
        "1 while this member leads.",
        status.self().state() == Report.State.LEADER ? 1 : 0);
    figures.counter(
        "pinfold_member_checkpoint_bytes",
        "Bytes of checkpoints that this member was sent.",
        status.checkpointBytes());
    Report.Progress progress = status.self().progress();
    if (progress != null) {
      figures.gauge(
          "pinfold_member_term", "The term of Raft: it grows with each election.", progress.term());
      figures.gauge(
          "pinfold_member_lag_commits",
          "Commits that another member has, and this one not yet.",
          status.lag(progress));
      figures.gauge(
          "pinfold_member_log_bytes", "What its log takes on the disk.", progress.logBytes());
    }
    if (status.staleness() != null) {
      figures.gauge(
          "pinfold_member_staleness_seconds",
          "How old the oldest change may be that it lacks.",
          status.staleness().toMillis() / 1e3);
    }
    return figures.build();
  }
}
