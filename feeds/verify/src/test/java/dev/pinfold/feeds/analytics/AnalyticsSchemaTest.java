package dev.pinfold.feeds.analytics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.feeds.Row;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Existing tables and files have these schemas, so changing one requires a migration.
final class AnalyticsSchemaTest {
  @Test
  void parquetColumnsAreStable() {
    assertEquals(
        """
        {cid: 'VARCHAR', status: 'VARCHAR', size: 'BIGINT', replication_min: 'INTEGER', replication_max: 'INTEGER', \
        updated: 'TIMESTAMPTZ', \
        requests: 'STRUCT(id VARCHAR, owner VARCHAR, owner_id INTEGER, name VARCHAR, priority VARCHAR, \
        created TIMESTAMPTZ, expires TIMESTAMPTZ, tags VARCHAR[], metadata STRUCT(key VARCHAR, value VARCHAR)[])[]', \
        placements: 'STRUCT(peer VARCHAR, status VARCHAR, attempts INTEGER, error VARCHAR, since TIMESTAMPTZ)[]', \
        changed: 'TIMESTAMPTZ', removed: 'BOOLEAN', stamp: 'BIGINT', digest: 'BIGINT'}\
        """,
        ParquetFiles.columns(Row.Kind.PINS));
  }

  @Test
  void clickHouseColumnsAreStable() {
    assertEquals(
        """
        cid String, status LowCardinality(String), size Int64, replication_min Int32, replication_max Int32, \
        updated DateTime64(3, 'UTC'), \
        requests Array(Tuple(id UUID, owner String, owner_id Int32, name String, priority String, \
        created DateTime64(3, 'UTC'), expires Nullable(DateTime64(3, 'UTC')), tags Array(String), \
        metadata Array(Tuple(key String, value String)))), \
        placements Array(Tuple(peer String, status String, attempts Int32, error String, since DateTime64(3, 'UTC')))\
        """,
        ClickHouseSink.PINS);
  }

  @Test
  void clickHouseViewsAreStable() {
    assertEquals(
        Map.of(
            "_requests",
            """
            SELECT r.id AS id, r.owner AS owner, cid, r.name AS name, status, size, r.priority AS priority, \
            r.created AS created, r.expires AS expires, r.tags AS tags, CAST(r.metadata, 'Map(String, String)') AS metadata \
            FROM %s ARRAY JOIN requests AS r\
            """,
            "_placements",
            """
            SELECT cid, size, p.peer AS peer, p.status AS status, p.attempts AS attempts, p.error AS error, p.since AS since \
            FROM %s ARRAY JOIN placements AS p\
            """),
        ClickHouseSink.VIEWS);
  }
}
