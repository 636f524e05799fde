package dev.pinfold.acceptance.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the version and the settings of a real daemon.
@Tag("daemons")
class KuboDoctorTest {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String SECRET = "not-for-the-output";

  @TempDir Path directory;

  /// Kubo reports a changed setting at once but applies it only at a restart, so it stays offline.
  private static void edit(Kubo daemon, String pointer, Consumer<ObjectNode> change)
      throws IOException {
    File file = daemon.repository().resolve("config").toFile();
    JsonNode config = JSON.readTree(file);
    change.accept(config.withObject(pointer));
    JSON.writeValue(file, config);
  }

  private static void assertShows(Programs.Ended run, String... texts) {
    for (String text : texts) {
      assertTrue(run.output().contains(text), () -> text + " is missing from " + run);
    }
    assertFalse(run.toString().contains(SECRET), run::toString);
  }

  private static Programs.Ended doctor(Kubo daemon) throws Exception {
    return PinfoldCommand.run("doctor", "--ipfs", daemon.api().toString());
  }

  @Test
  void doctorWarnsOfEachUnsuitableSettingAndPrintsNoSecret() throws Exception {
    try (Kubo daemon = Kubo.start()) {
      assertShows(
          doctor(daemon).expect(0),
          "kubo/" + daemon.run("version", "-n"),
          "Routing.Type is none",
          "full at 10GB",
          "flatfs does not sync",
          "scrub can overwrite");

      edit(daemon, "/Addresses", addresses -> addresses.put("Gateway", "/ip4/127.0.0.1/tcp/0"));
      assertShows(doctor(daemon), "Gateway.NoFetch true");
      assertFalse(doctor(daemon).output().contains("HashOnRead"));
      edit(daemon, "/Gateway", gateway -> gateway.put("NoFetch", true));

      edit(daemon, "/Routing", routing -> routing.remove("Type"));
      edit(daemon, "/Datastore", store -> store.put("StorageMax", "2TB"));
      edit(
          daemon,
          "/Datastore/Spec",
          spec -> spec.findParent("sync").put("sync", true).put("secretKey", SECRET));
      assertShows(
          doctor(daemon), "announce all blocks", "is 2TB", "syncs each block", "NoFetch is on");

      edit(daemon, "/Datastore", store -> store.put("BloomFilterSize", 1 << 20));
      assertShows(doctor(daemon), "Datastore.BlockKeyCacheSize 0");
      edit(daemon, "/Datastore", store -> store.put("BlockKeyCacheSize", 0));
      assertShows(doctor(daemon), "the scrub can overwrite");

      edit(daemon, "/Provide", provide -> provide.put("Strategy", "roots"));
      assertShows(doctor(daemon), "Provide.Strategy is roots");
      edit(daemon, "/Provide/DHT", dht -> dht.put("Interval", "0s"));
      edit(daemon, "/Datastore", store -> store.put("WriteThrough", false));
      assertShows(doctor(daemon), "Provide.DHT.Interval is 0", "WriteThrough is false");
      edit(daemon, "/Provide", provide -> provide.put("Enabled", false));
      assertShows(
          PinfoldCommand.run("doctor", "--ipfs", "/unix" + daemon.socket()),
          "Provide.Enabled is false",
          "syncs each block");
    }
  }

  @Test
  void doctorFailsWithoutAccessAndWarnsIfOnlyTheSettingsAreForbidden() throws Exception {
    try (Kubo daemon = Kubo.start()) {
      edit(
          daemon,
          "/API/Authorizations/agent",
          user ->
              user.put("AuthSecret", "bearer:" + SECRET)
                  .putArray("AllowedPaths")
                  .add("/api/v0/id"));
      daemon.restart();
      assertShows(doctor(daemon).expect(5), "--ipfs-authorization-file");
      Path file = Files.writeString(directory.resolve("secret"), "bearer:" + SECRET);
      assertShows(
          PinfoldCommand.run(
                  "doctor",
                  "--ipfs",
                  daemon.api().toString(),
                  "--ipfs-authorization-file",
                  file.toString())
              .expect(0),
          "kubo/",
          "cannot read the daemon's settings");
    }
  }

  @Test
  void doctorAndAnAlertReportADaemonWithoutPublicPeers() throws Exception {
    String warning = "no peers on the public IPFS network";
    try (Kubo daemon = Kubo.start();
        ServerProcess server =
            ServerProcess.start(
                "isolated", directory.resolve("data"), "--ipfs", daemon.api().toString())) {
      assertShows(doctor(daemon), "not configured for the public DHT");

      edit(daemon, "/Routing", routing -> routing.remove("Type"));
      edit(daemon, "", config -> config.putArray("Bootstrap").add("auto"));
      assertShows(doctor(daemon).expect(0), warning);
      Await.until(
          "the alert", () -> server.admin().get("/v1/alerts").body().contains("daemon_isolated"));
      assertShows(
          PinfoldCommand.run(
              "doctor",
              "--data",
              server.data().toString(),
              "--admin-listen",
              server.admin().base().getAuthority(),
              "--cluster-listen",
              server.cluster().base().getAuthority(),
              "--pinning-listen",
              server.pinning().base().getAuthority()),
          warning);

      edit(daemon, "", config -> config.putArray("Bootstrap"));
      Await.until(
          "the alert ends",
          () -> !server.admin().get("/v1/alerts").body().contains("daemon_isolated"));
    }
  }

  @Test
  void peerListShowsTheVersionsOfTheDaemonAndTheAgent() throws Exception {
    try (Kubo daemon = Kubo.start();
        ServerProcess server =
            ServerProcess.start(
                "versions", directory.resolve("data"), "--ipfs", daemon.api().toString())) {
      JsonNode peer =
          Await.until(
              "the daemon's version is known",
              () -> server.admin().get("/v1/peers").json().at("/peers/0"),
              found -> !found.at("/ipfs/version").asText().isEmpty());
      String version = daemon.run("id", "-f", "<aver>");
      assertEquals(version, peer.at("/ipfs/version").asText());
      assertShows(
          PinfoldCommand.run(
              "peer", "ls", "-o", "wide", "--admin", server.admin().base().toString()),
          version,
          "pinfold-embedded/");
    }
  }
}
