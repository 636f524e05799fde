package dev.pinfold.replication;

import dev.pinfold.documents.transaction.Engine;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The status of a cluster, as one member sees it.
///
/// @param self that member's own report
/// @param leader the leader, or null if the member knows none
/// @param staleness the maximum age of a change that the member may be missing, or null if unknown
/// @param checkpointBytes the checkpoint bytes that the member has received since it started
/// @param members all members, sorted by name
public record ClusterStatus(
    Report self,
    Member.@Nullable Leader leader,
    @Nullable Duration staleness,
    long checkpointBytes,
    List<Seen> members) {

  /// The names of all alerts.
  public static final List<String> ALERTS =
      List.of("leader", "member", "behind", "differs", "versions", "degraded");

  /// A member that is staler than this is not ready.
  private static final Duration STALE = Duration.ofSeconds(10);

  /// The status of one member.
  ///
  /// @param report its last report, or null if it does not respond as a member of this cluster
  /// @param reason why it is neither leader nor follower; for those, their [Tenant#warning]
  public record Seen(String name, String address, @Nullable Report report, String reason) {

    /// Returns the state as the admin API and the CLI show it.
    public String state() {
      return report == null ? "unreachable" : report.state().word();
    }

    /// Returns whether the member is the leader or a follower.
    public boolean isIn() {
      return report != null
          && (report.state() == Report.State.LEADER || report.state() == Report.State.FOLLOWER);
    }

    /// Returns the member's replication progress, or null while it is outside the Raft group.
    public Report.@Nullable Progress progress() {
      return report == null ? null : report.progress();
    }
  }

  private Stream<Report> reports() {
    return members.stream().flatMap(member -> Stream.ofNullable(member.report()));
  }

  /// Returns how many commits a member is behind the most up-to-date member, as of their last
  /// reports.
  public long lag(Report.Progress member) {
    return reports()
        .flatMap(report -> Stream.ofNullable(report.progress()))
        .mapToLong(other -> other.commit() - member.commit())
        .max()
        .orElse(0);
  }

  /// Returns why this member is not ready for requests, or null if it is ready.
  public @Nullable String unready() {
    if (!self.reason().isEmpty()) {
      return "the member is " + self.state().word() + ": " + self.reason();
    }
    if (staleness == null || staleness.compareTo(STALE) > 0) {
      return leader == null ? "no leader is known" : "the member is catching up";
    }
    return null;
  }

  /// Returns the messages of the firing alerts, by the names in [#ALERTS].
  public Map<String, String> alerts() {
    Map<String, String> alerts = new LinkedHashMap<>();
    if (leader == null) {
      alerts.put(
          "leader",
          "no leader is known: an election needs a majority of members that can reach each other");
    } else if (self.reason().isEmpty() && unready() != null) {
      alerts.put("behind", self.name() + " is not up to date: " + unready());
    }
    for (Seen member : members) {
      if (!member.isIn()) {
        alerts.merge(
            "member",
            member.name() + " is " + member.state() + ": " + member.reason(),
            (a, b) -> a + "; " + b);
      } else if (!member.reason().isEmpty()) {
        alerts.merge("degraded", member.name() + ": " + member.reason(), (a, b) -> a + "; " + b);
      }
    }
    if (Comparison.fingerprints(reports(), self.charter().compared()).size() > 1) {
      alerts.put(
          "differs",
          "the members' databases differ; a member that disagrees with the majority replaces its database automatically");
    }
    IntSummaryStatistics formats =
        reports()
            .filter(report -> !report.cluster().isEmpty())
            .mapToInt(Report::format)
            .summaryStatistics();
    // From format 5 on, every member can lead during a rolling upgrade.
    if (formats.getMin() < Math.min(formats.getMax(), Engine.FORMAT_ARRAYS)) {
      alerts.put(
          "versions",
          "the cluster writes format 4, in which an upgraded member cannot lead: run the other"
              + " members on release 1.0.0 with `store-format: 5`, or upgrade them all now");
    }
    return alerts;
  }
}
