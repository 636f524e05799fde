package dev.pinfold.shards;

import dev.pinfold.documents.Replica;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.replication.Leadership;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.MemberOptions;
import dev.pinfold.replication.Readership;
import dev.pinfold.replication.Tenant;
import dev.pinfold.replication.Tenure;
import dev.pinfold.replication.link.Link;
import dev.pinfold.shards.leader.DirectoryLeader;
import dev.pinfold.shards.leader.Leader;
import dev.pinfold.shards.leader.MirrorServer;
import dev.pinfold.shards.leader.ShardLeader;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A shard replica on this node. It is a member of the shard's Raft group, and has a [Leader] while
/// it leads the group.
///
/// Safe for use by many threads.
final class RunningReplica implements Tenant, AutoCloseable {
  private final int shard;
  private final NodeContext node;
  private final Path directory;
  private final Member member;
  private volatile @Nullable Leader leader;
  private volatile @Nullable Readership readership;

  RunningReplica(Shard shard, Copy copy, Path directory, NodeContext node) {
    NodeOptions options = node.options();
    this.shard = shard.id();
    this.node = node;
    this.directory = directory;
    ShardMap map = node.host().router().map();
    Path database = databaseIn(directory);
    boolean founds = shard.stage() == Shard.Stage.NEW;
    SortedMap<String, String> members = new TreeMap<>();
    for (Copy each : founds ? List.of(copy) : shard.copies()) {
      Optional.ofNullable(map.node(each.node()))
          .ifPresent(holder -> members.put(each.member(), holder.address(each.port())));
    }
    if (founds && !Replica.isIn(database)) {
      Engine.createShard(database, options.engine().engine(), map.hash());
    }
    this.member =
        new Member(
            new MemberOptions(
                copy.member(),
                members,
                new InetSocketAddress(options.listenHost(), copy.port()),
                options.tls(),
                database,
                memberIn(directory),
                options.engine(),
                0,
                options.tuning()),
            this,
            "shard " + shard.id(),
            // A replica that an earlier release created keeps its own port.
            copy.port() == options.self().port() ? node.port() : null);
    try {
      member.start();
    } catch (RuntimeException e) {
      member.close();
      throw e;
    }
  }

  static Path databaseIn(Path volume) {
    return volume.resolve("database");
  }

  static Path memberIn(Path volume) {
    return volume.resolve("member");
  }

  @Override
  public boolean keepsMembers() {
    return true;
  }

  @Override
  public boolean sharesProcess() {
    return true;
  }

  int shard() {
    return shard;
  }

  Path directory() {
    return directory;
  }

  /// Returns null unless this replica is the leader.
  @Nullable Leader leader() {
    Leader now = leader;
    return now == null || now.hasEnded() ? null : now;
  }

  /// Returns whether this replica votes and has every change up to a time. May ask the leader.
  ///
  /// @param since a value of `System.nanoTime`
  boolean hasCaughtUp(long since) {
    Readership reading = readership;
    ClusterStatus status = member.status();
    return reading != null
        && status.leader() != null
        && status.self().reason().isEmpty()
        && reading.isCurrent(since);
  }

  int voters() {
    return (int) member.status().members().stream().filter(ClusterStatus.Seen::isIn).count();
  }

  @Override
  public Runnable begin(Tenure tenure) {
    return switch (tenure) {
      case Readership reading -> {
        readership = reading;
        yield () -> {};
      }
      case Leadership leading -> {
        Leader begun =
            shard == Shard.DIRECTORY
                ? new MirrorServer(
                    leading,
                    new DirectoryLeader(
                        node.options().self().name(),
                        node.host().router().map(),
                        node.options().steering(),
                        node.seeds(),
                        member,
                        leading))
                : new ShardLeader(
                    shard, node.host(), member, leading, () -> readership, node.expiryClock());
        leader = begun;
        yield begun::close;
      }
    };
  }

  /// Closes the link: requests go to the node's service, not the replica's.
  @Override
  public void answer(Link link) {
    link.close();
  }

  /// Transfers leadership if this replica leads, so that stopping it fails no request.
  void retire() {
    Leader now = leader();
    if (now != null) {
      now.retire();
      member.retire();
    }
  }

  @Override
  public void close() {
    member.close();
  }
}
