package dev.pinfold.cql.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cql.SharedKeyspace;
import java.util.List;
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
  void leavesNothingToDo() {
    assertEquals(List.of(), schema.plan(Wanted.asItIs(true)).steps());
    assertEquals(List.of(), schema.apply(Wanted.asItIs(true)).steps());
  }
}
