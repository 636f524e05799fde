package dev.pinfold.content.blocks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.model.Cid;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("daemons")
final class AbsentBytesTest {

  private static byte[] random(int seed, int bytes) {
    byte[] content = new byte[bytes];
    new SplittableRandom(seed).nextBytes(content);
    return content;
  }

  private static String node(Kubo kubo, String json) throws IOException {
    return new String(kubo.pipe(json.getBytes(UTF_8), "dag", "put"), UTF_8).strip();
  }

  @Test
  void findsSharedBlocksBelowAbsentNodesWithoutFetchingLeaves() throws IOException {
    try (Kubo source = Kubo.start();
        Kubo target = Kubo.start();
        KuboClient from = new KuboClient(source.api(), KuboTimeouts.DEFAULT);
        KuboClient to = new KuboClient(target.api(), KuboTimeouts.DEFAULT)) {
      String shared = source.add(random(1, 600_000), "--cid-version=1");
      assertEquals(shared, target.add(random(1, 600_000), "--cid-version=1"));
      String own = source.add(random(2, 1 << 20), "--cid-version=0", "--raw-leaves=false");
      String inner = node(source, "[{\"/\":\"%s\"}]".formatted(shared));
      String root = node(source, "[{\"/\":\"%s\"},{\"/\":\"%s\"}]".formatted(inner, own));
      target.connect(source);

      AbsentBytes walk = new AbsentBytes(to.blocks(), from.pinSize(root, true), () -> {}, _ -> {});
      long absent = walk.of(Cid.parse(root), 2 << 20, 1 << 20);

      assertEquals(from.pinSize(own, true) - from.pinSize(own, false), absent);
      assertTrue(walk.fetchedBytes() < 1_000, "fetched " + walk.fetchedBytes());
    }
  }
}
