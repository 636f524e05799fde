package dev.pinfold.cassandra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.CqlSession;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The node that all test JVMs of a build share.
class BuildNodeTest {

  /// For what never comes; nothing passes by it.
  private static final long LIMIT_MINUTES = 5;

  @TempDir private Path directory;

  /// The first test of a build that needs a node, so that it starts while other modules compile.
  @Test
  @Tag("cassandra")
  void answersClients() {
    try (CqlSession session = Clients.connect(Ring.shared(1))) {
      assertEquals(1, session.getMetadata().getNodes().size());
    }
  }

  @Test
  @Tag("cassandra")
  @Tag("nodes")
  void isOneForAllAndEndsWithTheBuild() throws Exception {
    Process build = new ProcessBuilder("sleep", "infinity").start();
    try {
      BuildNode node = new BuildNode(build.toHandle(), directory);
      Ring first = node.ring(RingOptions.defaults());
      ProcessHandle process = first.node(0).process().orElseThrow();
      assertTrue(ProcessHandle.current().descendants().noneMatch(process::equals));
      Ring second = node.ring(RingOptions.defaults());
      assertEquals(first.contactPoints(), second.contactPoints());
      assertEquals(process, second.node(0).process().orElseThrow());
      assertTrue(second.node(0).isUp());

      build.destroyForcibly();
      process.onExit().get(LIMIT_MINUTES, TimeUnit.MINUTES);
      assertFalse(second.node(0).isUp());
    } finally {
      build.destroyForcibly();
    }
  }

  @Test
  @Tag("cassandra")
  @Tag("nodes")
  void replacingAnExitedNodePreservesItsLog() throws Exception {
    BuildNode node = new BuildNode(ProcessHandle.current(), directory);
    String log;
    try (Ring first = node.ring(RingOptions.defaults())) {
      first.node(0).kill();
      log = first.node(0).log();
    }
    try (Ring second = node.ring(RingOptions.defaults());
        DirectoryStream<Path> exited =
            Files.newDirectoryStream(SharedRings.directory(directory, node.build()), "exited-*")) {
      assertTrue(second.node(0).isUp());
      assertEquals(log, Files.readString(exited.iterator().next().resolve("logs/system.log")));
    }
  }
}
