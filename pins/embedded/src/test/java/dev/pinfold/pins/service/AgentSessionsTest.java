package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentSessionsTest {
  @TempDir Path directory;
  private Stage stage;
  private Peers server;

  @BeforeEach
  void open() {
    stage = new Stage(directory);
    server = stage.peers;
    assertTrue(isAdmitted(server, "original"));
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private static boolean isAdmitted(Peers peers, String session) {
    try {
      peers.heartbeat(Stage.peer("a", 1), session);
      return true;
    } catch (ProblemException e) {
      assertEquals(ErrorCodes.PEER_DUPLICATE, e.problem().code());
      return false;
    }
  }

  /// Sends the heartbeats of the sessions for a minute, and returns those admitted at the end.
  private List<String> run(String... sessions) {
    List<String> admitted = List.of();
    for (int i = 0; i < 6; i++) {
      stage.clock.advance(Duration.ofSeconds(10));
      admitted = List.of(sessions).stream().filter(each -> isAdmitted(server, each)).toList();
    }
    return admitted;
  }

  @Test
  void restartedAgentIsAdmittedAtOnce() {
    for (int i = 0; i < 40; i++) {
      assertTrue(isAdmitted(server, "restart " + i));
    }
    assertEquals(List.of(), server.sessions().duplicated());
  }

  @Test
  void clonesAreRejectedAndReportedWhileTheyRun() {
    assertEquals(List.of("original"), run("first clone", "second clone", "original"));
    assertEquals(List.of("a"), server.sessions().duplicated());
    server.sessions().check("a", "original");
    assertThrows(ProblemException.class, () -> server.sessions().check("a", "first clone"));
    assertThrows(ProblemException.class, () -> server.sessions().check("a", null));

    run("original");
    assertEquals(List.of(), server.sessions().duplicated());
    server.sessions().check("a", null);
  }

  @Test
  void rejectedCloneDoesNotTakeOverWhileTheOriginalReboots() {
    run("clone", "original");
    assertEquals(List.of(), run("clone"));
    assertEquals(List.of("rebooted"), run("clone", "rebooted"));
  }

  @Test
  void cloneStaysRejectedIfTheOriginalStopsJustAfterItsConfirmation() {
    assertTrue(isAdmitted(server, "session"));
    assertTrue(isAdmitted(server, "clone"));
    stage.confirm(Stage.peer("a", 1));
    assertFalse(isAdmitted(server, "clone"));
    stage.daemonDown("a");
    assertEquals(List.of(), run("clone"));
  }

  @Test
  void resumedHostDoesNotDisplaceItsEstablishedReplacement() {
    run("replacement");
    assertEquals(List.of("replacement"), run("original", "replacement"));
  }

  @Test
  void lateHeartbeatOfAStoppedAgentDelaysItsSuccessorOnlyUntilTheTimeout() {
    assertTrue(isAdmitted(server, "successor"));
    assertTrue(isAdmitted(server, "original"));
    assertEquals(List.of("successor"), run("successor"));
  }

  @Test
  void serversOfOneStoreAgreeWithoutARefresh() {
    Peers other = new Peers(stage.registry, Stage.SETTINGS, stage.clock);
    assertTrue(isAdmitted(other, "clone"));
    assertTrue(isAdmitted(server, "original"));
    assertFalse(isAdmitted(other, "clone"));
    assertEquals(List.of("a"), server.sessions().duplicated());
  }
}
