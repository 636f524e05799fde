package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/// Combines writes to one partition into a single batch, which costs little more than one write.
///
/// Each write keeps its own timestamp and stays idempotent. A single-partition batch needs no batch
/// log, and is exempt from the database's size limit for multi-partition batches.
public final class Mutations {

  /// Maximum number of writes in one statement.
  private static final int WRITES_MAX = 32;

  /// Keeps a mutation far below the database's limit, although one row can have megabytes.
  private static final int BYTES_MAX = 64 << 10;

  /// Cassandra warns about an unlogged batch with more partitions than this, or with more bytes in
  /// several partitions.
  private static final int PACKED_PARTITIONS_MAX = 10;

  private static final int PACKED_BYTES_MAX = 5 << 10;

  /// ScyllaDB warns only about the size of a batch, at 128 KB.
  private static final int SCYLLA_PACKED_BYTES_MAX = 32 << 10;

  /// Cassandra counts the timestamp and the expiry of each cell in addition to its value.
  private static final int CELL_BYTES = 20;

  private record Partition(String table, ByteBuffer key) {}

  /// The writes of one statement.
  private static final class Group {
    private final List<BoundStatement> writes = new ArrayList<>();
    private int bytes;
    private int partitions = 1;

    boolean fits(Group other, Node replica) {
      return replica.getShardingInfo() == null
          ? partitions < PACKED_PARTITIONS_MAX && bytes + other.bytes <= PACKED_BYTES_MAX
          : bytes + other.bytes <= SCYLLA_PACKED_BYTES_MAX;
    }
  }

  private Mutations() {}

  /// Joins writes into fewer statements. Batches stay as they are.
  public static List<Statement<?>> joined(List<? extends Statement<?>> writes) {
    return combined(writes, _ -> Set.of());
  }

  /// Joins writes like [#joined], and also those to different partitions with the same replicas.
  /// The coordinator of such a batch is a replica of all its rows.
  public static List<Statement<?>> packed(Cql cql, List<? extends Statement<?>> writes) {
    return combined(writes, write -> replicas(cql, write));
  }

  /// Tablets do not follow the token map. If the cluster has more nodes than replicas, the
  /// coordinator then forwards some rows of a batch.
  private static Set<Node> replicas(Cql cql, BoundStatement write) {
    return cql.session()
        .getMetadata()
        .getTokenMap()
        .map(tokens ->
            tokens.getReplicas(
                Objects.requireNonNull(write.getRoutingKeyspace()), partition(write).key()))
        .orElse(Set.of());
  }

  private static List<Statement<?>> combined(
      List<? extends Statement<?>> writes, Function<BoundStatement, Set<Node>> replicas) {
    List<Statement<?>> statements = new ArrayList<>();
    List<BoundStatement> routed = new ArrayList<>();
    for (Statement<?> write : writes) {
      if (write instanceof BoundStatement bound && bound.getRoutingKey() != null) {
        routed.add(bound);
      } else {
        statements.add(write);
      }
    }
    List<Group> groups = byPartition(routed);
    groups.sort(Comparator.comparingInt(group -> group.bytes));
    List<Group> packs = new ArrayList<>();
    Map<Set<Node>, Group> open = new HashMap<>();
    for (Group group : groups) {
      Set<Node> nodes = replicas.apply(group.writes.getFirst());
      Group pack = open.get(nodes);
      if (nodes.isEmpty() || pack == null || !pack.fits(group, nodes.iterator().next())) {
        open.put(nodes, group);
        packs.add(group);
      } else {
        pack.writes.addAll(group.writes);
        pack.bytes += group.bytes;
        pack.partitions++;
      }
    }
    packs.forEach(pack -> statements.add(one(pack.writes)));
    return statements;
  }

  private static List<Group> byPartition(List<BoundStatement> writes) {
    List<Group> groups = new ArrayList<>();
    Map<Partition, Group> open = new HashMap<>();
    for (BoundStatement write : writes) {
      Partition partition = partition(write);
      Group group = open.get(partition);
      if (group == null || group.writes.size() == WRITES_MAX || group.bytes >= BYTES_MAX) {
        group = new Group();
        open.put(partition, group);
        groups.add(group);
      }
      group.writes.add(write);
      for (ByteBuffer value : write.getValues()) {
        group.bytes += CELL_BYTES + (value == null ? 0 : value.remaining());
      }
    }
    return groups;
  }

  private static Partition partition(BoundStatement write) {
    return new Partition(
        write.getPreparedStatement().getVariableDefinitions().get(0).getTable().asInternal(),
        Objects.requireNonNull(write.getRoutingKey()));
  }

  private static Statement<?> one(List<BoundStatement> writes) {
    if (writes.size() == 1) {
      return writes.getFirst();
    }
    BatchStatementBuilder batch = BatchStatement.builder(DefaultBatchType.UNLOGGED);
    writes.forEach(batch::addStatement);
    return batch.setIdempotence(true).build();
  }
}
