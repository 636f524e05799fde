package dev.pinfold.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.Disk;
import dev.pinfold.documents.DatabaseOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Members meet members of another cluster, after a lost disk or a recovery.
@Tag("members")
class SplitBrainTest extends OnCluster {

  private static final String FENCED = "to prevent a split brain";

  private void startWithDocuments() {
    cluster.startAll();
    put(0, 3);
    assertAllHave(3);
  }

  private void wipe(String name) throws IOException {
    Disk.deleteTree(directory.resolve(name));
  }

  private void awaitLeads(String name) {
    cluster.await(name + " leads", () -> cluster.report(name).state() == Report.State.LEADER);
  }

  private Survivor survivor(String name) {
    return new Survivor(cluster.home(name), cluster.database(name), DatabaseOptions.DEFAULT);
  }

  private void recover(String name) {
    try (Survivor survivor = survivor(name)) {
      survivor.secede(_ -> {});
    }
  }

  @Test
  void anEmptyMemberThatListsOnlyItselfJoinsTheClusterThatCallsIt() throws IOException {
    startWithDocuments();
    String id = cluster.report("m1").cluster();
    cluster.stop("m1");
    wipe("m1");
    cluster.election = Duration.ofSeconds(3);
    cluster.startAlone("m1");
    cluster.await("m1 has a cluster", () -> !cluster.report("m1").cluster().isEmpty());
    assertEquals(id, cluster.report("m1").cluster());
    assertAllHave(3);
  }

  @Test
  void aClusterThatWasBootstrappedMeanwhileIsFencedUntilTheOperatorDecides() throws IOException {
    startWithDocuments();
    cluster.stopAll();
    wipe("m1");
    cluster.startAlone("m1");
    awaitLeads("m1");
    cluster.start("m2");
    cluster.start("m3");
    cluster.awaitReason("m1", FENCED);
    assertRefused("not_leader", () -> cluster.member("m1").leadership());
    assertNull(cluster.member("m1").leader());
    cluster.write(database -> assertEquals(3, database.collection("c").count()));

    cluster.stopAll();
    cluster.startAlone("m1");
    cluster.awaitReason("m1", FENCED);
    Files.delete(cluster.home("m1").resolve("fenced"));
    awaitLeads("m1");
  }

  @Test
  void aStrayClusterThatAddsTheMembersOfAnotherDoesNotStopIt() {
    startWithDocuments();
    cluster.place("m4");
    cluster.startAlone("m4");
    awaitLeads("m4");
    for (String name : List.of("m1", "m2", "m3")) {
      cluster.await(
          name + " is added",
          () ->
              TestCluster.ifLeading(
                  () -> cluster.member("m4").administration().add(name, cluster.address(name))));
    }
    cluster.await(
        "m4 has called all",
        () ->
            cluster.member("m4").status().members().stream()
                    .filter(seen -> seen.reason().contains("another cluster"))
                    .count()
                == 3);
    // A restart is the moment at which a member yields most readily.
    for (String name : List.of("m1", "m2", "m3")) {
      cluster.stop(name);
      cluster.start(name);
      cluster.read(name, database -> assertEquals(3, database.collection("c").count()));
    }
    assertNotEquals(cluster.report("m4").cluster(), cluster.report("m1").cluster());
    cluster.stop("m4");
    assertAllHave(3);
  }

  @Test
  void oldMembersThatReturnAfterARecoveryAreFenced() {
    startWithDocuments();
    cluster.stopAll();
    recover("m3");
    cluster.startAlone("m3");
    awaitLeads("m3");
    cluster.start("m1");
    cluster.awaitReason("m1", FENCED);
    cluster.start("m2");
    cluster.awaitReason("m2", FENCED);
    put(3, 4);
    assertEquals("m3", cluster.leader());
  }

  @Test
  void aRecoveryDuringAPartitionDoesNotStopTheMajority() {
    startWithDocuments();
    cluster.stop("m3");
    cluster.cut("m3");
    put(3, 4);
    recover("m3");
    cluster.startAlone("m3");
    awaitLeads("m3");
    cluster.heal();
    cluster.awaitReason("m3", FENCED);
    cluster.write(database -> assertEquals(4, database.collection("c").count()));
  }

  @Test
  void ofTwoRecoveredMembersOnlyTheFirstServes() {
    startWithDocuments();
    cluster.stopAll();
    recover("m1");
    recover("m2");
    cluster.startAlone("m1");
    awaitLeads("m1");
    cluster.startAlone("m2");
    cluster.awaitReason("m2", FENCED);
    put(3, 4);
  }

  @Test
  void anInterruptedRecoveryBlocksTheStartAndCanBeRepeated() {
    startWithDocuments();
    cluster.stopAll();
    try (Survivor survivor = survivor("m3")) {
      assertThrows(
          IllegalStateException.class,
          () ->
              survivor.secede(
                  _ -> {
                    throw new IllegalStateException("killed");
                  }));
    }
    assertRefused("recovery_interrupted", () -> cluster.start("m3"));
    cluster.stop("m3");
    try (Survivor survivor = survivor("m3")) {
      Survivor.Findings found = survivor.examine();
      assertEquals(Set.of("m1", "m2"), found.others().keySet());
      assertEquals("", found.damage());
    }
    recover("m3");
    cluster.startAlone("m3");
    cluster.write(database -> assertEquals(3, database.collection("c").count()));
  }
}
