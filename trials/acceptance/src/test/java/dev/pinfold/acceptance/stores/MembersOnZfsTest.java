package dev.pinfold.acceptance.stores;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.bed.Commands;
import dev.pinfold.bed.Pool;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.volumes.checkpoint.Catalogue;
import dev.pinfold.volumes.checkpoint.Checkpoint;
import dev.pinfold.volumes.checkpoint.Clones;
import dev.pinfold.volumes.keys.Keys;
import dev.pinfold.volumes.layout.LayoutPlanner;
import dev.pinfold.volumes.move.ShardMove;
import dev.pinfold.volumes.plan.Execution;
import dev.pinfold.volumes.spec.KeySource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs a cluster of two members, each on an encrypted dataset in its own pool. Every write needs
/// both members, so a successful pin shows that both take part in Raft.
@Tag("zfs")
class MembersOnZfsTest {

  private static final String MEMBERS = "a=127.0.0.1:9201,b=127.0.0.1:9202";
  private static final String KEY = "9f".repeat(32);

  private final Set<String> pinned = new TreeSet<>();

  /// One member's pool and files.
  private record Machine(String name, Pool pool, Path home, Path key) {

    static Machine create(String name, Pool pool, Path directory) throws Exception {
      Path home = Files.createDirectory(directory.resolve(name));
      Machine machine =
          new Machine(
              name, pool, home, Files.writeString(Files.createTempFile(home, "key", ""), KEY));
      pool.dataset("pinfold");
      machine.configure("main", MEMBERS);
      Volume volume = machine.volume();
      LayoutPlanner planner = new LayoutPlanner(volume.zfs(), volume.spec());
      new Execution(volume.zfs().tool(), Keys::input, _ -> {})
          .run(planner.plan(), planner::plan, false);
      return machine;
    }

    void configure(String shard, String members) throws IOException {
      Path volumes =
          Files.writeString(
              home.resolve("volumes.yaml"),
"""
root: %s/pinfold
shards: {%s: {mountpoint: %s, key: {file: %s, rotate: {every: 90d}}}}
watch: {heal: false, state: %s/watch}
"""
                  .formatted(pool.name(), shard, home.resolve(shard), key, home));
      Files.writeString(
          Path.of(config()),
"""
data: %s
store: replicated
volumes.file: %s
replicated: {name: %s, members: [%s], election-timeout: 3s}
"""
              .formatted(home.resolve(shard), volumes, name, members));
    }

    String config() {
      return home.resolve("pinfold.yaml").toString();
    }

    /// Lets the test skip the command line where it adds nothing, because a JVM is slow in a guest.
    Volume volume() {
      return Objects.requireNonNull(
          Volume.of(NodeConfig.read(Path.of(config()), Map.of(), Map.of())));
    }

    void mount() {
      Volume volume = volume();
      new Keys(volume.zfs()).load(volume.place().dataset(), new KeySource.InFile(key));
      Commands.run("zfs", "mount", volume.place().dataset().text());
    }

    void verifyCheckpoint() {
      Volume volume = volume();
      Checkpoint latest =
          new Catalogue(volume.zfs().tool()).find(volume.place().dataset(), "latest");
      assertEquals(
          List.of(),
          new Clones(volume.zfs(), volume.place()).verify(latest, true, _ -> {}).findings());
    }

    String dataset() {
      return pool.name() + "/pinfold/main";
    }

    Programs.Ended run(String... arguments) throws Exception {
      ProcessBuilder command = PinfoldCommand.of(List.of(arguments));
      command.environment().put("PINFOLD_CONFIG", config());
      return Programs.run(command, List.of(arguments));
    }

    ServerProcess serve(String shard) throws Exception {
      return ServerProcess.start(
          "zfs-member-" + name + "-" + shard, home.resolve(shard), "--config", config());
    }
  }

  private static void awaitReady(ServerProcess server) throws Exception {
    Await.until("the member is ready", () -> server.admin().get("/health/ready").status() == 200);
  }

  private void pin(ServerProcess server, String name) throws Exception {
    awaitReady(server);
    String cid = Cids.of(name);
    server.cluster().untilAnswered("POST", "/pins/" + cid).expect(200);
    pinned.add(cid);
    assertEquals(pinned, Pinset.of(server).cids());
  }

  @Test
  void membersMonitorRotateCheckpointAndMoveButNeverRunOnOldState(@TempDir Path directory)
      throws Exception {
    try (Pool first = Pool.mirror().size(512 * Pool.MB).create();
        Pool second = Pool.mirror().size(512 * Pool.MB).create()) {
      Machine a = Machine.create("a", first, directory);
      Machine b = Machine.create("b", second, directory);
      for (Machine machine : List.of(a, b)) {
        Commands.run(
            "zpool", "offline", machine.pool().name(), machine.pool().device(1).toString());
        Commands.run("zfs", "set", "pinfold:key_changed=1", machine.dataset());
        Commands.run("zfs", "unmount", "-u", machine.dataset());
      }
      Machine leader;
      try (ServerProcess serverA = a.serve("main");
          ServerProcess serverB = b.serve("main")) {
        awaitReady(serverA);
        pin(serverB, "before the checkpoint");
        serverB.admin().untilAnswered("POST", "/v1/checkpoints").expect(201);
        leader =
            Commands.run("zfs", "list", "-Ht", "snapshot", a.dataset()).out().isBlank() ? b : a;
        verifyBackgroundWork(a, serverA, serverB);
        verifyBackgroundWork(b, serverB, serverA);
        ServerProcess follower = leader.equals(a) ? serverB : serverA;
        moveStopped(leader.equals(a) ? b : a, follower);
        pin(follower, "after the move");
        assertEquals(0, serverA.stop());
        assertEquals(0, serverB.stop());
      }
      recoverFromCheckpoint(leader);
    }
  }

  private static void verifyBackgroundWork(Machine machine, ServerProcess own, ServerProcess other)
      throws Exception {
    Await.until("the key is rotated", () -> !Files.readString(machine.key()).equals(KEY));

    String alert = "ZFS alert pool_degraded on " + machine.pool().name();
    Await.until(
        "the other member reports the pool",
        () -> other.admin().get("/v1/cluster").body(),
        body -> body.contains(alert));
    assertTrue(
        own.admin()
            .get("/metrics")
            .body()
            .contains("pinfold_zfs_pool_health{pool=\"" + machine.pool().name() + "\"} 1"));
  }

  private static void moveStopped(Machine machine, ServerProcess server) throws Exception {
    server.kill();
    machine.run("zfs", "checkpoint").expect(0);
    machine.verifyCheckpoint();
    Volume volume = machine.volume();
    new ShardMove(volume.zfs(), volume.spec(), volume.shard(), Keys::input, _ -> {}).run();
    Commands.run("zfs", "unmount", "-u", machine.dataset());
    server.restart();
  }

  private static void recoverFromCheckpoint(Machine machine) throws Exception {

    // This fails unless the member has unmounted its dataset.
    machine.mount();
    machine.verifyCheckpoint();
    assertTrue(
        machine.run("zfs", "inspect", "latest", "collections").expect(0).output().contains("pins"));
    Programs.Ended rollback =
        PinfoldCommand.run(
            "zfs",
            "rollback",
            "latest",
            "--yes",
            "--volumes",
            machine.home().resolve("volumes.yaml").toString());
    assertTrue(rollback.errors().contains("would forget Raft votes"), rollback.toString());

    machine
        .run(
            "zfs",
            "restore",
            "latest",
            "copy",
            "--mountpoint",
            machine.home().resolve("copy").toString())
        .expect(0);
    machine.configure("copy", machine.name() + "=127.0.0.1:9203");
    machine.mount();
    Programs.Ended started = machine.run("serve");
    assertTrue(started.errors().contains("on a copy of its dataset"), started.toString());
    machine.run("cluster", "recover", "--yes").expect(0);
    try (ServerProcess server = machine.serve("copy")) {
      awaitReady(server);
      assertEquals(Set.of(Cids.of("before the checkpoint")), Pinset.of(server).cids());
    }
  }
}
