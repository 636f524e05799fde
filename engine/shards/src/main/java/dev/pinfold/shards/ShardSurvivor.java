package dev.pinfold.shards;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.Replica;
import dev.pinfold.replication.Survivor;
import dev.pinfold.shards.leader.RecoveredMap;
import dev.pinfold.shards.map.Copy;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Shard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Quorum-loss recovery: makes a stopped node the only node of a new cluster. The node needs a
/// replica of every shard, as each node of a three-node cluster has.
///
/// Each replica keeps the changes that it had received. The last changes may be lost, and the last
/// cross-shard transactions may be kept on only some of their shards.
///
/// Not thread-safe.
public final class ShardSurvivor {

  private record Local(long number, Path directory) {

    Path database() {
      return RunningReplica.databaseIn(directory);
    }
  }

  private final NodeOptions options;
  private final SavedMap saved;
  private final SortedMap<Integer, Local> replicas = new TreeMap<>();

  /// Reads the node's shard map.
  ///
  /// @throws ProblemException `no_member`, `shards_missing`
  public ShardSurvivor(NodeOptions options) {
    this.options = options;
    try {
      SavedMap found = SavedMap.read(options);
      if (found == null) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.NO_MEMBER,
                options.directory() + " has no shard map"));
      }
      this.saved = found;
      findReplicas();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<Integer> missing =
        saved.map().shards().stream()
            .filter(shard -> shard.id() == Shard.DIRECTORY || !shard.slots().isEmpty())
            .map(Shard::id)
            .filter(id -> !replicas.containsKey(id))
            .toList();
    if (!missing.isEmpty()) {
      throw RecoveredMap.missing(missing);
    }
  }

  private void findReplicas() throws IOException {
    List<String> stored = options.volumes().names();
    for (Shard shard : saved.map().shards()) {
      for (Copy copy : shard.copies()) {
        String name = ReplicaManager.volumeName(shard, copy);
        if (copy.node().equals(saved.node()) && stored.contains(name)) {
          Local local = new Local(copy.number(), options.volumes().open(name, shard.tier()));
          if (Database.isIn(local.database())) {
            replicas.put(shard.id(), local);
          }
        }
      }
    }
  }

  /// Returns whether a node has ever been in a cluster, given [NodeOptions#directory].
  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(SavedMap.NAME));
  }

  /// Returns the addresses of the cluster's other nodes, by name.
  public SortedMap<String, String> others() {
    SortedMap<String, String> others = new TreeMap<>();
    saved.map().nodes().forEach(node -> others.put(node.name(), node.address()));
    others.remove(saved.node());
    return others;
  }

  private static Path marker(NodeOptions options) {
    return options.directory().resolve("recovering");
  }

  /// @throws ProblemException `recovery_interrupted`
  static void requireNotInterrupted(NodeOptions options) {
    if (Files.exists(marker(options))) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.RECOVERY_INTERRUPTED,
              "the recovery of "
                  + options.directory()
                  + " was interrupted: run `pinfold cluster recover` again to finish it"));
    }
  }

  /// Converts the node, which takes the name and address in the options. Safe to repeat after a
  /// crash; until then, the node does not start.
  ///
  /// @throws ProblemException `directory_in_use`
  public void recover() {
    try {
      detachReplicas();
      RecoveredMap map = new RecoveredMap(saved.map());
      replicas.forEach(
          (shard, local) -> {
            try (Database database = Database.open(local.database(), options.engine())) {
              map.add(shard, local.number(), database);
            }
          });
      Path directory = replicas.firstEntry().getValue().database();
      try (Database database = Database.open(directory, options.engine())) {
        MapUpdate recovered = map.store(options.self(), database);
        SavedMap.write(options, recovered);
      }
      Files.delete(marker(options));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Applies each replica's log and makes it a standalone database. All are locked first, so that
  /// nothing changes if the node is running.
  private void detachReplicas() throws IOException {
    List<Survivor> survivors = new ArrayList<>();
    try {
      for (Local local : replicas.values()) {
        if (Replica.isIn(local.database())) {
          survivors.add(
              new Survivor(
                  RunningReplica.memberIn(local.directory()), local.database(), options.engine()));
        }
      }
      Disk.replace(marker(options), new byte[0]);
      survivors.forEach(survivor -> survivor.secede(_ -> {}));
    } finally {
      survivors.forEach(Survivor::close);
    }
    for (Local local : replicas.values()) {
      Disk.deleteTree(RunningReplica.memberIn(local.directory()));
    }
  }
}
