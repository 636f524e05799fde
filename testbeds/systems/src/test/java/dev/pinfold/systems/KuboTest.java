package dev.pinfold.systems;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class KuboTest {

  @Test
  void staysOnLoopbackAndKeepsPinsUntilWiped() throws IOException {
    try (Kubo kubo = Kubo.start()) {
      assertEquals(kubo.swarmAddress(), kubo.run("id", "-f=<addrs>"));
      String cid = kubo.add("content".getBytes(UTF_8));
      assertFalse(kubo.isPinned(cid));
      kubo.run("pin", "add", cid);

      kubo.restart();
      assertEquals(List.of(cid), kubo.pins());
      assertTrue(kubo.hasBlock(cid));

      String before = kubo.id();
      kubo.wipe();
      assertNotEquals(before, kubo.id());
      assertFalse(kubo.hasBlock(cid));
    }
  }
}
