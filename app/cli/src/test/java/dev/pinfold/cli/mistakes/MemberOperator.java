package dev.pinfold.cli.mistakes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Replica;
import dev.pinfold.node.Server;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.replication.Survivor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.regex.Pattern;

/// A careless operator of three machines with a replicated store and, usually, a backup.
final class MemberOperator {

  private static final List<String> MACHINES = List.of("m1", "m2", "m3");
  private static final int STEPS = 6;
  private static final Duration PAUSE = Duration.ofSeconds(4);

  /// The reasons of a member that is about to change its state without the operator.
  private static final Pattern TRANSIENT =
      Pattern.compile("calls from|first responses|starting|checkpoint|caught up|responded yet");

  private final Site site;
  private final boolean backedUp;
  private final Path keyFile;
  private final Copies copies;

  /// The owners that each disk, and the backup, were seen to receive.
  private final Map<String, Set<String>> onDisk = new TreeMap<>();

  private final Set<String> archived = new TreeSet<>();

  /// The machines that each cluster counts as its own, by cluster id.
  private final Map<String, Set<String>> joined = new HashMap<>();

  /// Times at which the backup had the first owner.
  private final List<Instant> restorePoints = new ArrayList<>();

  private String firstOwner = "";
  private boolean loaded;
  private int written;

  MemberOperator(Site site) throws IOException {
    this.site = site;
    this.backedUp = !site.oneIn(3);
    this.keyFile = site.directory.resolve("key");
    byte[] key = new byte[32];
    site.random.nextBytes(key);
    Files.writeString(keyFile, HexFormat.of().formatHex(key));
    this.copies =
        new Copies(site.directory.resolve("archive"), key, site.directory.resolve("read"));
    MACHINES.forEach(name -> onDisk.put(name, new TreeSet<>()));
  }

  void run() throws IOException {
    bootstrap();
    for (int i = 0; i < STEPS; i++) {
      step(site.any(MACHINES));
      settle();
      write();
    }
    site.stopAll();
    for (Map.Entry<String, Set<String>> disk : onDisk.entrySet()) {
      if (!disk.getValue().isEmpty()) {
        assertContains(
            disk.getValue(), Copies.onDisk(site.config(disk.getKey())), disk.getKey() + "'s disk");
      }
    }
    if (backedUp) {
      assertEquals(Set.of(), copies.notInBackup(archived), "lost from the backup");
    }
  }

  private static void assertContains(Set<String> expected, Copies.Content found, String where) {
    assertTrue(
        found.owners().containsAll(expected),
        () -> where + " has " + found.owners() + " instead of " + expected);
  }

  private void bootstrap() throws IOException {
    for (String name : MACHINES) {
      serve(name, MACHINES);
    }
    Site.await(
        () -> "the cluster did not start: " + views(),
        () -> views().values().stream().allMatch(view -> view.path("alerts").isEmpty()));
    Site.await(
        () -> "the first write was not stored",
        () -> write() && (!backedUp || !archived.isEmpty()));
    firstOwner = backedUp ? archived.iterator().next() : "";
  }

  private void step(String name) throws IOException {
    switch (site.random.nextInt(12)) {
      case 0 -> site.stop(name);
      case 1 -> serveAll();
      case 2 -> {
        wipe(name);
        serve(name);
      }
      case 3 -> { // After an outage, the machine with a new disk is up first.
        site.stopAll();
        wipe(name);
        serve(name);
        settle();
        write();
        serveAll();
      }
      case 4 -> { // A member falls behind before the others are lost.
        site.stop(name);
        settle();
        write();
        site.stopAll();
        recover(name);
        serve(name);
      }
      case 5 -> {
        recover(name);
        serve(name);
      }
      case 6 -> {
        restore(name);
        serve(name);
      }
      case 7 -> administer("add", site.member(name));
      case 8 -> administer("remove", name);
      case 9 -> prune(name);
      case 10 -> load(name);
      default -> failOverWithoutKey();
    }
  }

  private void serveAll() throws IOException {
    for (String name : MACHINES) {
      serve(name);
    }
  }

  /// Starts a member with a member list that may be stale.
  private void serve(String name) throws IOException {
    serve(
        name,
        site.any(
            List.of(MACHINES, List.of(name), List.of(name), List.of(name, site.any(MACHINES)))));
  }

  private void serve(String name, List<String> listed) throws IOException {
    if (site.running.containsKey(name)) {
      return;
    }
    site.note("serve " + name + " with " + listed);
    Map<String, Object> sections = new HashMap<>();
    sections.put("store", "replicated");
    sections.put(
        "replicated",
        Map.of(
            "name",
            name,
            "members",
            listed.stream().distinct().map(site::member).toList(),
            "election-timeout",
            "400ms"));
    if (backedUp) {
      sections.put(
          "backup",
          Map.of(
              "to", copies.location().toString(),
              "key-command", List.of("cat", keyFile.toString()),
              "every", "200ms",
              "lease", "1s",
              "base-every", "10s",
              "verify-every", "0s"));
    }
    site.configure(name, sections);
    site.serve(name);
  }

  private void wipe(String name) throws IOException {
    site.wipe(name);
    onDisk.get(name).clear();
  }

  private boolean command(String... words) {
    return site.command(false, List.of(words));
  }

  private void recover(String name) throws IOException {
    if (!site.oneIn(4)) {
      site.stop(name);
    }
    boolean possible =
        !site.running.containsKey(name) && Replica.isIn(site.config(name).databaseDirectory());
    if (possible && site.oneIn(6)) {
      site.note("kill the recovery of " + name);
      site.count("cluster recover: interrupted");
      try (Survivor survivor = Copies.survivor(site.config(name))) {
        assertThrows(
            CancellationException.class,
            () ->
                survivor.secede(
                    _ -> {
                      throw new CancellationException();
                    }));
      }
      return;
    }
    Copies.Content backup = backedUp && possible ? copies.newestInBackup() : null;
    if (!command("cluster", "recover", "--config", site.file(name), "--yes")) {
      if (backup != null && site.oneIn(2)) {
        command("cluster", "recover", "--config", site.file(name), "--yes", "--ignore-backup");
      }
    } else if (backup != null) {
      Copies.Content recovered = Copies.onDisk(site.config(name));
      if (recovered.database().equals(backup.database())) {
        assertContains(backup.owners(), recovered, "the recovered member");
      }
    }
  }

  private void restore(String name) throws IOException {
    if (site.oneIn(2)) {
      site.stopAll();
    }
    if (!site.oneIn(4)) {
      wipe(name);
    }
    List<String> words = new ArrayList<>(List.of("restore", "--config", site.file(name)));
    if (backedUp && site.oneIn(3)) {
      words.addAll(List.of("--to", site.any(restorePoints).toString()));
    }
    site.command(site.oneIn(4), words);
  }

  private void load(String name) throws IOException {
    if (site.oneIn(2)) {
      wipe(name);
    }
    Path list = Files.writeString(site.directory.resolve("list"), "f01551220" + "0".repeat(64));
    site.command(
        site.oneIn(4), List.of("load", list.toString(), "--data", site.data(name).toString()));
    loaded = true;
    serve(name);
  }

  /// Prunes with a retention that is far too short. That gives up history, but never the present.
  private void prune(String name) throws IOException {
    if (!backedUp) {
      return;
    }
    String timeline = copies.timeline();
    Set<String> newest = copies.newestInBackup().owners();
    String retention = "--set=backup.keep-moments=1s";
    if (command("backup", "prune", "--config", site.file(name), retention, "--yes")) {
      // A running server may have started another timeline in the meantime.
      archived.retainAll(timeline.equals(copies.timeline()) ? newest : Set.of());
    }
  }

  private void administer(String verb, String member) {
    List<String> leaders = leaders(views());
    if (!leaders.isEmpty()) {
      command("cluster", verb, member, "--admin", site.admin(site.any(leaders)));
    }
  }

  /// Restarts a leader while no member can read the backup key. Its cluster must recover.
  private void failOverWithoutKey() throws IOException {
    Map<String, JsonNode> views = views();
    if (!backedUp || leaders(views).size() != 1) {
      return;
    }
    String leader = leaders(views).getFirst();
    if (!views.get(leader).path("alerts").isEmpty()
        || views.get(leader).path("members").size() != views.size()) {
      return;
    }
    site.note("lose the backup key");
    site.count("failover without the key");
    Path away = Files.move(keyFile, site.directory.resolve("key.away"));
    site.stop(leader);
    site.serve(leader);
    Site.await(() -> "no write succeeds without the backup key: " + views(), this::write);
    Files.move(away, keyFile);
  }

  /// Returns the status of each running member, and records which cluster it has joined.
  private Map<String, JsonNode> views() {
    Map<String, JsonNode> views = new TreeMap<>();
    site.running.keySet().forEach(name -> views.put(name, site.get(name, "/v1/cluster")));
    views.forEach(
        (name, view) -> {
          Set<String> own = joined.computeIfAbsent(id(view), _ -> new TreeSet<>());
          if (isIn(view)) {
            own.add(name);
          }
        });
    for (String leader : leaders(views)) {
      JsonNode view = views.get(leader);
      joined.get(id(view)).retainAll(view.path("members").findValuesAsText("name"));
    }
    return views;
  }

  private static String id(JsonNode view) {
    return view.path("id").asText();
  }

  private static boolean isIn(JsonNode view) {
    return Set.of("leader", "follower").contains(view.path("state").asText());
  }

  private static JsonNode self(JsonNode view) {
    return view.path("members")
        .valueStream()
        .filter(member -> member.path("name").equals(view.path("member")))
        .findAny()
        .orElse(view);
  }

  private static List<String> leaders(Map<String, JsonNode> views) {
    return views.keySet().stream()
        .filter(name -> views.get(name).path("state").asText().equals("leader"))
        .toList();
  }

  /// Lets the members find each other, and then checks that no machine serves a second cluster.
  private void settle() {
    Site.pause(
        PAUSE,
        () -> {
          Map<String, JsonNode> views = views();
          return views.values().stream()
              .allMatch(
                  view ->
                      isIn(view)
                          ? leaders(views).contains(view.path("leader").asText())
                          : !TRANSIENT.matcher(self(view).path("reason").asText()).find());
        });
    Site.await(() -> "two clusters accept writes: " + views(), () -> !isSplit(views()));
    views()
        .forEach(
            (name, view) -> {
              String reason = self(view).path("reason").asText();
              site.note(
                  "  " + name + " is " + view.path("state") + " in " + id(view) + " " + reason);
              if (reason.contains("split brain")) {
                site.count("a member is fenced");
              }
            });
  }

  private boolean isSplit(Map<String, JsonNode> views) {
    List<String> writing = leaders(views).stream().map(name -> id(views.get(name))).toList();
    return writing.stream()
        .anyMatch(
            cluster ->
                joined.get(cluster).stream()
                    .filter(views::containsKey)
                    .map(views::get)
                    .anyMatch(
                        view ->
                            isIn(view) && !id(view).equals(cluster) && writing.contains(id(view))));
  }

  /// Creates an owner on every leader, and returns whether any acknowledged it.
  private boolean write() {
    boolean any = false;
    for (String leader : leaders(views())) {
      String owner = "owner" + ++written;
      Server server = site.running.get(leader);
      String cluster = id(site.get(leader, "/v1/cluster"));
      try {
        Owners owners = server.owners();
        owners.ensure(owner);
        if (!firstOwner.isEmpty() && !loaded) {
          assertNotNull(owners.find(firstOwner), "an empty cluster serves despite the backup");
        }
      } catch (ProblemException e) {
        site.note("  " + leader + " rejected " + owner + ": " + e.problem().code());
        continue;
      }
      site.note("  " + leader + " acknowledged " + owner);
      site.count("write");
      recordCopies(leader, cluster, owner);
      any = true;
    }
    return any;
  }

  private void recordCopies(String leader, String cluster, String owner) {
    onDisk.get(leader).add(owner);
    JsonNode after = site.get(leader, "/v1/cluster");
    long commit = self(after).path("commit").asLong(Long.MAX_VALUE);
    if (backedUp
        && Site.pause(
            Duration.ofSeconds(2),
            () -> {
              if (!site.get(leader, "/v1/cluster").path("state").asText().equals("leader")) {
                return false;
              }
              JsonNode backup = site.get(leader, "/v1/backup").path("backup");
              return backup.has("base") && backup.path("commit").asLong() >= commit;
            })) {
      archived.add(owner);
      restorePoints.add(Instant.now());
    }
    views()
        .forEach(
            (name, view) -> {
              if (id(view).equals(cluster) && self(view).path("commit").asLong() >= commit) {
                onDisk.get(name).add(owner);
              }
            });
  }
}
