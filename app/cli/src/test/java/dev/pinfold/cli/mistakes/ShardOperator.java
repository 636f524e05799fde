package dev.pinfold.cli.mistakes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.DocumentBackup;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.shards.Cluster;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A careless operator of two shard nodes, whose timer keeps running `cluster backup --keep 1`.
final class ShardOperator {

  private static final List<String> MACHINES = List.of("n1", "n2");
  private static final int STEPS = 5;
  private static final byte[] DOCUMENT = "{}".getBytes(UTF_8);

  /// A node's shard map, and whether the node can serve it without another node.
  private record View(ShardMap map, boolean serves) {}

  private final Site site;
  private final Path archive;
  private final Path source;

  /// The name of the last successful backup, by the identity of its cluster.
  private final Map<String, String> lastBackups = new HashMap<>();

  private int written;

  ShardOperator(Site site) {
    this.site = site;
    this.archive = site.directory.resolve("archive");
    this.source = site.directory.resolve("source");
  }

  void run() throws IOException {
    try (Database database = Database.open(source)) {
      database.collection("loaded").put("one", DOCUMENT);
    }
    serve("n1", List.of("n1"));
    Site.await(() -> "the first write and backup failed", () -> write() && backUp("n1", false));
    serve("n2", MACHINES);
    for (int i = 0; i < STEPS; i++) {
      settle();
      step(site.any(MACHINES));
      settle();
      write();
      for (String name : serving()) {
        backUp(name, site.oneIn(4));
      }
      List<String> kept = backups();
      assertTrue(
          kept.containsAll(lastBackups.values()),
          () -> "the last backups were " + lastBackups + ", but only " + kept + " exist");
    }
  }

  private void step(String name) throws IOException {
    switch (site.random.nextInt(7)) {
      case 0 -> site.stop(name);
      case 1 -> serveAll();
      case 2 -> {
        site.wipe(name);
        serve(name);
      }
      case 3 -> { // After an outage, the machine with a new disk is up first.
        site.stopAll();
        site.wipe(name);
        serve(name, List.of(name));
        settle();
        write();
        serveAll();
      }
      case 4 -> {
        for (String each : MACHINES) {
          site.wipe(each);
        }
        serve(name, List.of(name));
        settle();
        fill("restore", "--from", archive.toString());
      }
      case 5 -> fill("restore", "--from", archive.toString());
      default -> fill("load", source.toString());
    }
  }

  private void serveAll() throws IOException {
    for (String name : MACHINES) {
      serve(name);
    }
  }

  private void serve(String name) throws IOException {
    serve(name, site.oneIn(3) ? MACHINES : List.of(name));
  }

  private void serve(String name, List<String> listed) throws IOException {
    if (site.running.containsKey(name)) {
      return;
    }
    site.note("serve " + name + " with " + listed);
    site.configure(name, sections(site, name, listed, "300ms"));
    site.serve(name);
  }

  /// Returns the configuration of a node in a cluster with one shard and one replica.
  static Map<String, Object> sections(
      Site site, String name, List<String> listed, String election) {
    return Map.of(
        "shards",
        Map.of(
            "name",
            name,
            "nodes",
            listed.stream().map(site::member).toList(),
            "copies",
            1,
            "initial",
            1,
            "copies-max",
            4,
            "copy-memory",
            "8MiB",
            "election-timeout",
            election));
  }

  private void fill(String verb, String... arguments) {
    for (String name : serving()) {
      List<String> words = new ArrayList<>(List.of("cluster", verb, "--config", site.file(name)));
      words.addAll(List.of(arguments));
      if (!site.command(site.oneIn(3), words) && site.oneIn(2)) {
        site.command(false, words);
      }
    }
  }

  private boolean backUp(String name, boolean takeOver) {
    List<String> words =
        new ArrayList<>(List.of("cluster", "backup", "--config", site.file(name), "--keep", "1"));
    words.addAll(List.of("--to", archive.toString()));
    if (takeOver) {
      words.add("--take-over");
    }
    View view = views().get(name);
    if (view == null || !site.command(site.oneIn(8), words)) {
      return false;
    }
    lastBackups.put(view.map().header().cluster(), backups().getLast());
    return true;
  }

  private List<String> backups() {
    try (Archive opened = new Archive(new DirectoryTarget(archive), null)) {
      return DocumentBackup.moments(opened);
    }
  }

  /// Writes a document to every cluster that serves, and returns whether any acknowledged it.
  private boolean write() {
    boolean any = false;
    for (String name : serving()) {
      try (Cluster cluster = Cluster.connect(List.of(site.address(name)), null)) {
        cluster.database().collection("written").put("d" + ++written, DOCUMENT);
        site.note("  " + name + " acknowledged d" + written);
        site.count("write");
        any = true;
      } catch (ProblemException e) {
        site.note("  " + name + " rejected a write: " + e.problem().message());
      }
    }
    return any;
  }

  /// Returns the views of the running nodes that are in a cluster and not fenced.
  private Map<String, View> views() {
    Map<String, View> views = new TreeMap<>();
    try (Connections connections = new Connections("test", null, () -> "")) {
      for (String name : site.running.keySet()) {
        try {
          Reply.Probed probed = connections.probe(site.address(name));
          ShardMap map = new ShardMap();
          probed.amendments().forEach(map::apply);
          if (map.epoch() > 0) {
            boolean hasAll =
                !map.owners().isEmpty()
                    && map.owners().stream()
                        .allMatch(
                            shard ->
                                shard.stage() == Shard.Stage.READY
                                    && shard.copies().getFirst().node().equals(name));
            views.put(name, new View(map, probed.leads() && hasAll));
          }
        } catch (ProblemException e) {
          site.note("  " + name + ": " + e.problem().message());
          if (e.problem().message().contains("split brain")) {
            site.count("a node is fenced");
          }
        }
      }
    }
    return views;
  }

  private List<String> serving() {
    return views().entrySet().stream()
        .filter(node -> node.getValue().serves())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Lets the nodes find each other, and then checks that no machine serves a second cluster.
  private void settle() {
    Site.pause(
        Duration.ofSeconds(4),
        () ->
            site.running.keySet().stream()
                .map(name -> site.get(name, "/health/ready").toString())
                .allMatch(
                    status -> status.contains("\"ready\"") || status.contains("split brain")));
    Site.await(() -> "two clusters claim one node", () -> !isSplit(views()));
  }

  /// Returns whether a node serves one cluster while a node of another cluster lists it.
  private boolean isSplit(Map<String, View> views) {
    for (Map.Entry<String, View> node : views.entrySet()) {
      ShardMap own = node.getValue().map();
      for (View other : views.values()) {
        if (node.getValue().serves()
            && !other.map().header().cluster().equals(own.header().cluster())
            && other.map().node(node.getKey()) != null) {
          return true;
        }
      }
    }
    return false;
  }
}
