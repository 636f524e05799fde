package dev.pinfold.cql.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.session.Cql;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The schema as it was applied to the keyspace that tests share.
@Tag("cassandra")
@Tag("scylladb")
class AppliedSchemaTest {

  private final Schema schema = new Schema(SharedKeyspace.config(), _ -> {});

  @Test
  void isCurrentAndAgreedOn() {
    SchemaStatus status = schema.status();
    assertTrue(status.exists());
    assertTrue(status.agreed());
    assertEquals(status.known(), status.version());
  }

  @Test
  @Tag("scylladb-only")
  void status_afterAFlush_hasTheSizesOfOurTablesOnly() throws Exception {
    Cql cql = SharedKeyspace.cql();
    PreparedStatement insert =
        cql.prepare("INSERT INTO operations (owner, id, hash) VALUES (?, 'size', ?)");
    byte[] value = new byte[1_000];
    Random random = new Random(1);
    for (int owner = 0; owner < 1_000; owner++) {
      random.nextBytes(value);
      cql.write(List.of(insert.bind(owner, ByteBuffer.wrap(value.clone()))));
    }
    Ring.shared(1).node(0).nodetool("flush");
    // Tablets report their sizes periodically.
    while (bytesOfOperations() < 500_000) {
      Thread.sleep(500);
    }

    assertTrue(bytesOfOperations() < 3_000_000);
    assertTrue(schema.status().tables().stream().noneMatch(size -> size.table().contains("$")));
    Emptying.truncate(cql, "operations");
  }

  private long bytesOfOperations() {
    return schema.status().tables().stream()
        .filter(size -> size.table().equals("operations"))
        .mapToLong(SchemaStatus.TableSize::bytes)
        .sum();
  }

  @Test
  void leavesNothingToDo() {
    assertEquals(List.of(), schema.plan(Wanted.asItIs(true)).steps());
    assertEquals(List.of(), schema.apply(Wanted.asItIs(true)).steps());
  }
}
