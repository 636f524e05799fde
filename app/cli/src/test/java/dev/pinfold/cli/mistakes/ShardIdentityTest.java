package dev.pinfold.cli.mistakes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A shard node loses its disk, and its configuration lists only itself.
@Tag("shards")
class ShardIdentityTest {

  @TempDir Path directory;
  private Site site;

  @BeforeEach
  void open() {
    site = new Site(directory, new Random(0), new HashMap<>());
  }

  @AfterEach
  void close() {
    site.close();
  }

  private void serve(String name, String election, String... listed) throws IOException {
    site.configure(name, ShardOperator.sections(site, name, List.of(listed), election));
    site.serve(name);
  }

  private void awaitHealth(String name, String words) {
    Site.await(site::steps, () -> site.get(name, "/health/ready").toString().contains(words));
  }

  private Cluster connect(String... names) {
    return Cluster.connect(Stream.of(names).map(site::address).toList(), null);
  }

  private String identity(String... names) {
    try (Cluster cluster = connect(names)) {
      return cluster.database().identity();
    }
  }

  @Test
  void itRejoinsARunningClusterAndIsFencedIfItBootstrappedMeanwhile() throws IOException {
    serve("n1", "300ms", "n1");
    awaitHealth("n1", "\"ready\"");
    serve("n2", "300ms", "n1", "n2");
    awaitHealth("n2", "\"ready\"");
    String id = identity("n1");
    Site.await(site::steps, () -> site.get("n1", "/v1/shards").path("nodes").size() == 2);

    site.wipe("n2");
    serve("n2", "3s", "n2");
    awaitHealth("n2", "\"ready\"");
    assertEquals(id, identity("n2"));

    site.stopAll();
    site.wipe("n2");
    serve("n2", "300ms", "n2");
    awaitHealth("n2", "\"ready\"");
    site.serve("n1");
    awaitHealth("n2", "split brain");
    assertEquals(id, identity("n2", "n1"));
    try (Cluster cluster = connect("n1")) {
      cluster.database().collection("c").put("d", "{}".getBytes(UTF_8));
    }

    site.stopAll();
    site.serve("n2");
    ProblemException refusal = assertThrows(ProblemException.class, () -> connect("n2"));
    assertTrue(refusal.problem().message().contains("split brain"), refusal::toString);
  }

  @Test
  void aClientRejectsNodesOfTwoClusters() throws IOException {
    serve("n1", "300ms", "n1");
    serve("n2", "300ms", "n2");
    awaitHealth("n1", "\"ready\"");
    awaitHealth("n2", "\"ready\"");
    assertEquals(
        "clusters_differ",
        assertThrows(ProblemException.class, () -> connect("n1", "n2")).problem().code());
  }
}
