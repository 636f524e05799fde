package dev.pinfold.acceptance.released;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.documents.Database;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/// Has the release on the class path write its files, and tell what is in them.
final class StoredFiles {

  private static final JsonMapper JSON = new JsonMapper();

  /// A library that tells a process another time.
  private static final String CLOCK = "LD_PRELOAD";

  /// What no time of a test comes up to, so that nothing is forgotten.
  private static final String FUTURE = "@2100-01-01 00:00:00";

  private static final String VOLUMES =
      """
      root: tank/pinfold
      user: pinfold
      shards:
        main: {tier: hot, quota: 200GiB, reservation: 5GiB, mountpoint: /var/lib/pinfold/main}
        secret:
          tier: warm
          key: {file: /etc/pinfold/secret.key}
          properties: {recordsize: "65536", "atime": "on"}
        archive: {tier: cold, key: {command: [vault, kv, get, "-field=key", secret/pinfold]}}
      checkpoints: {every: 1h, keep: "1x1h(keep=all) | 24x1h | 35x1d | 6x30d"}
      replicas:
        - {name: cellar, host: pinfold@cellar.example.org, ssh: [-p, "2222"], root: backup/pinfold, every: 1m, rate: 50MiB}
        - {name: near, root: backup/near}
      watch:
        every: 30s
        state: /var/lib/pinfold/watch
        heal: false
        rules:
          - {name: pool_low, threshold: 0.2, resolve: 0.25}
          - {name: main_quota, measure: quota_used, when: at_least, threshold: 0.5, for: 5m, severity: critical, subjects: tank/pinfold/main, channels: [pager]}
        channels:
          - {name: chat, webhook: "https://chat.example.org/hooks/zfs"}
          - {name: pager, command: [/usr/local/bin/page, storage], after: 30m, timeout: 10s}
        silences:
          - {rules: scrub_overdue, until: "2200-01-01T00:00:00Z"}
      """;

  private final Path target;
  private final Path work;

  private StoredFiles(Path target, Path work) {
    this.target = target;
    this.work = work;
  }

  /// Takes the output directory and the path of `libfaketimeMT.so.1`.
  public static void main(String[] arguments) throws Exception {
    Path work = Files.createTempDirectory("pinfold-stored");
    StoredFiles files = new StoredFiles(Path.of(arguments[0]), work);
    files.volumes();
    files.documents();
    files.server(Map.of(CLOCK, arguments[1], "FAKETIME", FUTURE));
  }

  private void volumes() throws IOException {
    Path file = target.resolve("volumes.yaml");
    Files.writeString(file, VOLUMES);
    Files.write(target.resolve("volumes.txt"), VolumesAnswers.of(file));
  }

  private void documents() throws Exception {
    Path data = work.resolve("documents");
    String db = data.toString();
    Path batch = Files.writeString(work.resolve("things.ndjson"), things());
    Program.run("db", "import", "--db", db, "things", batch.toString(), "--id", "id");
    Program.run("db", "index", "create", "--db", db, "things", "by kind and size", "kind", "size");
    Program.run("db", "index", "create", "--db", db, "--sparse", "things", "due", "due");
    Program.run("db", "index", "create", "--db", db, "things", "tags", "tags");
    Program.run("db", "index", "create", "--db", db, "things", "members", "peers.*");
    Program.run("db", "set", "--db", db, "things", "t03", "peers.\"a.b\".status", "\"pinned\"");
    Program.run("db", "rm", "--db", db, "things", "t04");
    Program.run("db", "put", "--db", db, "übrige", "Straße 1", "{\"a\": [1, {\"b\": null}]}");
    try (Database database = Database.open(data)) {
      database.transact(
          transaction -> {
            transaction.add("gelöscht", 41);
            transaction.add("gelöscht", 1);
            transaction.add("unter null", -7);
            return null;
          });
      Files.write(target.resolve("documents.txt"), DocumentAnswers.of(database));
    }
    Zips.pack(data, target.resolve("documents.zip"));
  }

  private static String things() {
    StringBuilder things = new StringBuilder();
    for (int i = 0; i < 40; i++) {
      things.append(
          """
          {"id": "t%02d", "kind": "%s", "size": %s, "tags": ["ü", "n%d"], "peers": {"p%d": {"status": "pinned", "epoch": %d}}%s}
          """
              .formatted(
                  i,
                  i % 3 == 0 ? "straße" : "写真",
                  i % 7 == 0 ? "9007199254740993" : i % 5 == 0 ? "\"groß\"" : i + ".5",
                  i % 4,
                  i % 2,
                  i,
                  i % 6 == 0 ? ", \"due\": " + (1_000_000 + i) : ""));
    }
    return things.toString();
  }

  private void server(Map<String, String> later) throws Exception {
    Path data = work.resolve("server");
    Map<String, String> tokens;
    try (Served server = Served.start(data)) {
      tokens = ServerMaker.fill(server);
    }
    try (Served server = Served.start(data, later)) {
      Files.write(
          target.resolve("operations.ndjson"), ServerMaker.operate(server, tokens.get("alice")));
    }
    Zips.pack(data, target.resolve("server.zip"));
    Files.writeString(target.resolve("tokens.json"), JSON.writeValueAsString(tokens) + "\n");
    // Of a copy: what was zipped is what a server has left, not what it makes of it when it starts.
    try (Served server = Served.start(data, "--set", "heartbeat=1s")) {
      List<String> answers = Answers.lines(ServerAnswers.of(server, tokens));
      Files.write(target.resolve("server.txt"), answers);
      exports(server);
    }
  }

  private void exports(Served server) throws IOException, InterruptedException {
    Path plain = target.resolve("export.json");
    Program.run("export", "--admin", server.address("admin"), plain.toString());
    try (OutputStream packed =
        new GZIPOutputStream(Files.newOutputStream(target.resolve("export.json.gz")))) {
      Files.copy(plain, packed);
    }
  }
}
