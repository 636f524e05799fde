package dev.pinfold.shards.leader;

import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.Report;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import java.util.Set;
import java.util.function.Consumer;

/// Reconciles the members of a Raft group with the replicas that the shard map lists, and reports
/// progress to the directory.
///
/// @param report sends an event to the directory
/// @param handOver runs a leadership transfer
record Membership(
    Member member, ShardMap map, Consumer<Event> report, Consumer<Runnable> handOver) {
  /// @param shard the desired state, at least as new as any that an earlier leader acted on
  void follow(Shard shard) {
    if (shard.stage() == Shard.Stage.NEW) {
      report.accept(new Event.Founded(shard.id()));
      return;
    }
    if (!shard.isMoving()) {
      return;
    }
    ClusterStatus status = member.status();
    Report self = status.self();
    Set<String> members = self.charter().members().keySet();
    for (Copy copy : shard.copies()) {
      Node node = map.node(copy.node());
      if (copy.role() == Copy.Role.LEAVING) {
        leave(shard, copy, self);
      } else if (node != null && !members.contains(copy.member())) {
        member.administration().add(copy.member(), node.address(copy.port()));
      } else if (copy.role() == Copy.Role.JOINING && isIn(status, copy)) {
        report.accept(new Event.Joined(shard.id(), copy.number()));
      }
    }
  }

  /// Transfers the leadership to the replica on a node, if that is an available follower.
  void transferLeadership(Shard shard, String node) {
    for (Copy copy : shard.copies()) {
      if (copy.node().equals(node) && !shard.isMoving() && isIn(member.status(), copy)) {
        handOver.accept(() -> member.administration().transfer(copy.member()));
      }
    }
  }

  private static boolean isIn(ClusterStatus status, Copy copy) {
    return status.members().stream()
        .anyMatch(seen -> seen.name().equals(copy.member()) && seen.isIn());
  }

  private void leave(Shard shard, Copy copy, Report self) {
    if (copy.member().equals(self.name())) {
      handOver.accept(() -> member.administration().transfer(null));
      return;
    }
    if (self.charter().members().containsKey(copy.member())) {
      member.administration().remove(copy.member());
    }
    report.accept(new Event.Left(shard.id(), copy.number()));
  }
}
