package dev.pinfold.pins.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.Requirement;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Replica;
import dev.pinfold.pins.assessment.ReplicaState;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.health.PinHealth;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Assesses a pin with two replicas in each of two storage classes.
class UrgencyTest {

  private static final List<String> PEERS = List.of("eu1", "eu2", "us1", "us2");

  private static final Topology TOPOLOGY =
      new Topology(
          PEERS.stream()
              .collect(
                  Collectors.toMap(
                      peer -> peer,
                      peer -> new Topology.Node(region(peer.substring(0, 2)), true, false, false))),
          List.of(),
          Map.of(
              "eu",
              new StorageClass(region("eu"), 2, 2, null),
              "us",
              new StorageClass(region("us"), 2, 2, null)));

  private static final Replicas REPLICAS =
      new Replicas(
          Replicas.Stage.REPLICATED,
          true,
          2,
          4,
          PEERS.stream().map(peer -> new Replica(peer, ReplicaState.PINNED, false)).toList(),
          List.of(new Requirement("us", 2, 2, null), new Requirement("eu", 2, 2, null)),
          false);

  private static Map<String, String> region(String name) {
    return Map.of("region", name);
  }

  @ParameterizedTest
  @CsvSource({
    "eu1 eu2 us1 us2, HEALTHY, 5, true",
    "eu1 eu2 us1, UNDER_REPLICATED, 1, false",
    "eu1 eu2, UNDER_REPLICATED, 1, false",
    "us2, UNDER_REPLICATED, 1, false",
    "none, UNAVAILABLE, 6, false"
  })
  void urgency_followsTheWeakestClassAsHealthDoes(
      String live, PinHealth health, int urgency, boolean assigned) {
    Assessment assessment = Assessment.of(REPLICAS, live::contains, TOPOLOGY);

    assertEquals(health, PinHealth.of(REPLICAS, live::contains, TOPOLOGY));
    assertEquals(urgency, Urgency.of(assessment));
    assertEquals(assigned, assessment.hasAssignedMinimum(live::contains));
  }
}
