package dev.pinfold.feeds.databases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Existing tables and collections have these schemas, so changing one requires a migration.
final class DatabaseSchemaTest {
  @Test
  void postgresTablesAreStable() throws IOException {
    assertEquals(
        List.of(
            "owners (id integer PRIMARY KEY, name text NOT NULL)",
            """
            pins (cid text COLLATE "C" PRIMARY KEY, status text NOT NULL, size bigint NOT NULL, \
            replication_min integer NOT NULL, replication_max integer NOT NULL, updated timestamptz NOT NULL)\
            """,
            """
            requests (id uuid PRIMARY KEY, cid text COLLATE "C" NOT NULL REFERENCES pins ON DELETE CASCADE, \
            owner_id integer NOT NULL REFERENCES owners, name text NOT NULL, priority text NOT NULL, \
            created timestamptz NOT NULL, expires timestamptz, tags text[] NOT NULL, metadata jsonb NOT NULL)\
            """,
            """
            placements (cid text COLLATE "C" REFERENCES pins ON DELETE CASCADE, peer text COLLATE "C", \
            status text NOT NULL, attempts integer NOT NULL, error text NOT NULL, since timestamptz NOT NULL, \
            PRIMARY KEY (cid, peer))\
            """,
            """
            events (cid text COLLATE "C" NOT NULL REFERENCES pins ON DELETE CASCADE, at timestamptz NOT NULL, \
            kind text NOT NULL, owner_id integer, peer text, details text NOT NULL)\
            """),
        Stream.of(PostgresSink.script("pins").split("CREATE TABLE ", -1))
            .skip(1)
            .map(rest -> rest.substring(0, rest.indexOf(';')))
            .map(table -> table.replaceAll("\\s+", " ").replace("( ", "(").replace(" )", ")"))
            .toList());
  }

  @Test
  void mongoDateFieldsAreStable() {
    assertEquals(List.of("updated", "created", "expires", "since"), MongoSink.TIMES);
  }
}
