package dev.pinfold.replication;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How a cluster is, as one member sees it.
///
/// @param self that member
/// @param leader null if it knows none
/// @param staleness how old the oldest change may be that it lacks; null if that is not known
/// @param checkpointBytes that it was sent since its start
/// @param members all of them, by name
public record ClusterStatus(
    Report self,
    Member.@Nullable Leader leader,
    @Nullable Duration staleness,
    long checkpointBytes,
    List<Seen> members) {

  /// The names of alerts.
  public static final List<String> ALERTS =
      List.of("leader", "member", "behind", "differs", "versions");

  /// A member that may lack older changes is not ready.
  private static final Duration STALE = Duration.ofSeconds(10);

  /// A member.
  ///
  /// @param report null if it does not answer as a member of this cluster
  /// @param reason why it neither leads nor follows
  public record Seen(String name, String address, @Nullable Report report, String reason) {

    /// The word for its state.
    public String state() {
      return report == null ? "unreachable" : report.state().word();
    }

    /// Whether it leads or follows.
    public boolean isIn() {
      return report != null
          && (report.state() == Report.State.LEADER || report.state() == Report.State.FOLLOWER);
    }

    /// How far it is; null while it is not in the group.
    public Report.@Nullable Progress progress() {
      return report == null ? null : report.progress();
    }
  }

  private Stream<Report> reports() {
    return members.stream().flatMap(member -> Stream.ofNullable(member.report()));
  }

  /// How many commits a member has fewer than the one that is furthest, as of their last reports.
  public long lag(Report.Progress member) {
    return reports()
        .flatMap(report -> Stream.ofNullable(report.progress()))
        .mapToLong(other -> other.commit() - member.commit())
        .max()
        .orElse(0);
  }

  /// Why requests should go to other members; null if they may come here.
  public @Nullable String unready() {
    if (!self.reason().isEmpty()) {
      return "it is " + self.state().word() + ": " + self.reason();
    }
    if (staleness == null || staleness.compareTo(STALE) > 0) {
      return leader == null ? "it knows no leader" : "it is catching up";
    }
    return null;
  }

  /// What needs somebody if it lasts, by the names in [#ALERTS].
  public Map<String, String> alerts() {
    Map<String, String> alerts = new LinkedHashMap<>();
    if (leader == null) {
      alerts.put(
          "leader", "no member is known to lead: that takes a majority that reach each other");
    } else if (self.reason().isEmpty() && unready() != null) {
      alerts.put("behind", self.name() + " is not up to date: " + unready());
    }
    for (Seen member : members) {
      if (!member.isIn()) {
        alerts.merge(
            "member",
            member.name() + " is " + member.state() + ": " + member.reason(),
            (a, b) -> a + "; " + b);
      }
    }
    if (Comparison.fingerprints(reports(), self.charter().compared()).size() > 1) {
      alerts.put(
          "differs",
          "the members' databases differ; one that a majority contradicts replaces its own");
    }
    if (reports().mapToInt(Report::format).distinct().count() > 1) {
      alerts.put("versions", "the members know different formats: upgrade the rest");
    }
    return alerts;
  }
}
