package dev.pinfold.acceptance.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.datastax.oss.driver.api.core.CqlSession;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.base.Disk;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipOutputStream;

/// Has a release write the fixtures of [FrozenReleaseTest], each with the release's own responses.
final class Freezer {

  /// The options of a cluster of one member.
  static final List<String> MEMBER =
      List.of("--store=replicated", "--member=m", "--cluster=m=127.0.0.1:" + FixedPorts.FIRST);

  /// The files in the content backup. The second has several blocks.
  static final List<String> FILES = List.of("one block", "several blocks ".repeat(40_000));

  private static final JsonMapper JSON = new JsonMapper();

  private final ReleasedBuild release;
  private final Path work = Files.createTempDirectory("pinfold-freezer");
  private final Path data = work.resolve("data");

  /// Receives the files of a fixture, except the data directory.
  private final Path files = Files.createDirectory(work.resolve("files"));

  private final String backup = "--set=backup.to=" + files.resolve("archive");
  private final Orders orders = new Orders();
  private final ZipOutputStream zip;

  private Freezer(ReleasedBuild release, ZipOutputStream zip) throws Exception {
    this.release = release;
    this.zip = zip;
  }

  /// Takes the name of a [ReleasedBuild], a prefix for the output files, and the kinds of fixtures.
  public static void main(String[] arguments) throws Exception {
    for (String kind : List.of(arguments).subList(2, arguments.length)) {
      Path file = Path.of(arguments[1] + "-" + kind + ".zip");
      try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
        Freezer freezer = new Freezer(ReleasedBuild.valueOf(arguments[0]), zip);
        switch (kind) {
          case "embedded" -> freezer.embedded();
          case "member" -> freezer.member();
          case "keyspace" -> freezer.keyspace();
          case "content" -> freezer.content();
          default -> throw new IllegalArgumentException("unknown kind of fixture: " + kind);
        }
        Zips.add(freezer.files, "", zip);
        Disk.deleteTree(freezer.work);
      }
    }
  }

  private void embedded() throws Exception {
    Map<String, String> tokens;
    try (Served server = serve(orders.options(), backup)) {
      // The base backup then precedes the changes.
      awaitBackup(server);
      tokens = ServerMaker.fill(server);
      orders.fill();
      awaitBackup(server);
    }
    Zips.add(data, "data/", zip);
    try (Served server = serve(orders.options(), "--set=heartbeat=1s")) {
      record(server, tokens);
      Files.write(files.resolve("documents.txt"), orders.read());
      String admin = "--admin=" + server.address("admin");
      PinfoldCommand.run(release, "export", admin, files + "/export.json").orFail();
      PinfoldCommand.run(release, "export", "--all", admin, files + "/export-all.json").orFail();
    }
  }

  /// The member is killed, so that its successor has to read the Raft logs.
  private void member() throws Exception {
    List<String> options = new ArrayList<>(MEMBER);
    options.addAll(orders.options());
    try (DatagramSocket _ = FixedPorts.claim()) {
      Map<String, String> tokens;
      try (Served server = serve(options)) {
        tokens = ServerMaker.fill(server);
        orders.fill();
        server.kill();
      }
      Zips.add(data, "data/", zip);
      try (Served server = serve(options, "--set=heartbeat=1s")) {
        record(server, tokens);
        Files.write(files.resolve("documents.txt"), orders.read());
      }
    }
  }

  private void keyspace() throws Exception {
    String name = "frozen_" + System.currentTimeMillis();
    List<String> options = List.of(SharedNode.options(name));
    Map<String, String> tokens;
    try (Served server = serve(options)) {
      tokens = ServerMaker.fill(server);
    }
    try (CqlSession session = SharedNode.session()) {
      Files.write(files.resolve("keyspace.cql"), Keyspace.dump(session, name));
    }
    try (Served server = serve(options, "--set=heartbeat=1s", backup)) {
      server.await(
          () -> JSON.readTree(server.get("admin", "/v1/backup")).path("backup").has("base"));
      record(server, tokens);
    }
  }

  private void content() throws Exception {
    List<String> cids = new ArrayList<>();
    try (IpfsHost host = IpfsHost.start("freezer-host");
        ServerProcess server =
            ServerProcess.start(
                release, "freezer", data, "--set=backup.content.to=" + files.resolve("cars"))) {
      host.join(release, server);
      for (String file : FILES) {
        String cid = host.add(file.getBytes(UTF_8));
        Pinset.of(server).pin(cid);
        Await.until(
            cid + " is in the backup",
            () -> server.admin().get("/v1/backup/content/pins/" + cid).json(),
            found -> found.path("state").asText().equals("stored"));
        cids.add(cid);
      }
      server.stop();
    }
    Zips.add(data, "data/", zip);
    Files.write(files.resolve("cids.txt"), cids);
  }

  private Served serve(List<String> options, String... more) throws Exception {
    String[] all = Stream.concat(options.stream(), Stream.of(more)).toArray(String[]::new);
    Served server = Served.start(release.classes(), data, Map.of(), all);
    server.awaitReady();
    return server;
  }

  private static void awaitBackup(Served server) throws Exception {
    long since = System.nanoTime();
    server.await(
        () -> {
          long waited = (System.nanoTime() - since) / 1_000_000;
          JsonNode status = JSON.readTree(server.get("admin", "/v1/backup"));
          return Stream.of(status.path("backup"), status.path("documents"))
              .filter(JsonNode::isObject)
              .allMatch(each -> each.has("base") && each.path("lag_ms").asLong() < waited);
        });
  }

  /// Omits the change feed and the events of removed pins, which expire.
  private void record(Served server, Map<String, String> tokens) throws Exception {
    Set<String> cids = new TreeSet<>();
    for (String line : server.get("cluster", "/pins").lines().toList()) {
      cids.add(JSON.readTree(line).required("cid").asText());
    }
    Files.write(files.resolve("cids.txt"), cids);
    Files.write(
        files.resolve("answers.txt"), Answers.lines(ServerAnswers.of(server, tokens, cids)));
    Files.writeString(files.resolve("tokens.json"), JSON.writeValueAsString(tokens));
  }
}
