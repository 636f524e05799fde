package dev.pinfold.acceptance.backups;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.ObjectStore;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A running server continues after its old secrets are revoked and their files are replaced.
class RotatedSecretsTest {
  @TempDir Path directory;

  private ServerProcess start(String name, String yaml) throws Exception {
    Path config = Files.writeString(directory.resolve("pinfold.yaml"), yaml);
    return ServerProcess.start(name, directory.resolve("data"), "--config=" + config);
  }

  @Test
  @Tag("backups")
  void ofAnObjectStore() throws Exception {
    try (ObjectStore store = new ObjectStore(directory.resolve("store"));
        ServerProcess server =
            start(
                "rotated-s3",
                """
                backup: {to: 's3://pins/backup', s3: {endpoint: '%1$s', credentials-file: %2$s}}
                feeds.lake: {to: parquet, url: 's3://pins/lake', s3-endpoint: '%1$s', secret-file: %2$s, heartbeat: 1s}
                """
                    .formatted(store.endpoint(), store.credentials()))) {
      Backup backup = new Backup(server);
      Pinset.of(server).pin(Cids.of("before"));
      backup.awaitComplete();
      Await.until("the feed has written a file", () -> parquetFiles() > 0);

      store.rotateKey();
      long before = parquetFiles();
      Pinset.of(server).pin(Cids.of("after"));
      // Pruning that failed during the rotation is retried only after minutes, and keeps its alert.
      long pinned = System.nanoTime();
      Await.until(
          "the new pin is archived",
          () -> {
            long elapsedMillis = (System.nanoTime() - pinned) / 1_000_000;
            return backup.status().path("lag_ms").asLong() < elapsedMillis;
          });
      Await.until("the feed has written another file", () -> parquetFiles() > before);
      assertFalse(server.log().contains(ObjectStore.SECRET));
    }
  }

  private long parquetFiles() throws Exception {
    Path folder = directory.resolve("store/drive/pins/lake/pins");
    if (Files.notExists(folder)) {
      return 0;
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".parquet")).count();
    }
  }

  @Test
  @Tag("feeds")
  void ofPostgreSql() throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), Systems.SECRET);
    try (SystemProcess postgres = Systems.postgres(false);
        Connection admin =
            DriverManager.getConnection(
                "jdbc:" + postgres.url("postgresql", "/postgres"), "pinfold", Systems.SECRET);
        Statement sql = admin.createStatement();
        ServerProcess server =
            start(
                "rotated-postgres",
                "feeds.sql: {to: postgresql, url: '%s', user: pinfold, secret-file: %s}"
                    .formatted(postgres.url("postgresql", "/postgres"), secret))) {
      Pinset.of(server).pin(Cids.of("before"));
      Await.until(
          "the table exists",
          () -> count(sql, "pg_tables WHERE schemaname = 'pinfold' AND tablename = 'pins'") == 1);

      sql.execute("ALTER ROLE pinfold PASSWORD 'rotated'");
      sql.execute(
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
              + " WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()");
      Pinset.of(server).pin(Cids.of("after"));
      Await.until(
          "the old password is rejected",
          () -> server.admin().get("/v1/feeds").body().contains("password authentication failed"));
      Files.writeString(secret, "rotated");
      Await.until("both pins have arrived", () -> count(sql, "pinfold.pins") == 2);
    }
  }

  private static long count(Statement sql, String from) throws Exception {
    try (ResultSet rows = sql.executeQuery("SELECT count(*) FROM " + from)) {
      rows.next();
      return rows.getLong(1);
    }
  }
}
