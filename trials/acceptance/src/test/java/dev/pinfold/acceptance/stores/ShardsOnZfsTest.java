package dev.pinfold.acceptance.stores;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.bed.Commands;
import dev.pinfold.bed.Pool;
import dev.pinfold.documents.Collection;
import dev.pinfold.shards.Cluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each copy of a shard is a dataset, on the pool that its tier names.
@Tag("zfs")
class ShardsOnZfsTest {
  private static final String ADDRESS = "127.0.0.1:9200";

  private static List<String> copies(Pool pool) {
    return Commands.run(
            "zfs",
            "list",
            "-Hp",
            "-r",
            "-o",
            "name,recordsize,compression",
            pool.name() + "/shards")
        .out()
        .lines()
        .skip(1)
        .map(line -> line.replaceAll(".*/shard-(\\d+)-\\d+", "$1").replace('\t', ' '))
        .toList();
  }

  @Test
  void aSplitMakesADatasetAndAMergeDestroysIt(@TempDir Path directory) throws Exception {
    try (Pool fast = Pool.single().size(512 * Pool.MB).create();
        Pool slow = Pool.single().size(512 * Pool.MB).create()) {
      fast.dataset("shards");
      slow.dataset("shards");
      try (ServerProcess server =
          ServerProcess.start(
              "zfs-shards",
              directory,
              "--set",
              "shards.nodes=one=" + ADDRESS,
              "--set",
              "shards.copies=1",
              "--set",
              "shards.initial=1",
              "--set",
              "shards.capacity=512MiB",
              "--set",
              "shards.datasets=hot=" + fast.name() + "/shards,cold=" + slow.name() + "/shards")) {
        Await.until("it is ready", () -> server.admin().get("/health/ready").status() == 200);
        try (Cluster cluster = Cluster.connect(List.of(ADDRESS), null)) {
          Collection things = cluster.database().collection("things");
          IntStream.range(0, 50).forEach(i -> things.put("d" + i, "{}".getBytes(UTF_8)));
          PinfoldCommand.run(
                  "cluster",
                  "split",
                  "1",
                  "--tier",
                  "cold",
                  "--server",
                  server.admin().base().toString())
              .orFail();
          assertEquals(List.of("0 16384 lz4", "1 16384 lz4"), copies(fast));
          assertEquals(List.of("2 1048576 zstd"), copies(slow));
          assertEquals(0, server.stop());
          server.restart();
          assertEquals(50, things.count());
          cluster.merge(2, 1);
          Await.until("its dataset is gone", () -> copies(slow).isEmpty());
          assertEquals(50, things.count());
        }
      }
    }
  }
}
