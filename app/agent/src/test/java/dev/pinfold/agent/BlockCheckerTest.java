package dev.pinfold.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class BlockCheckerTest {

  @Test
  void everyBlockIsReadOnceWhateverTheCodec() throws Exception {
    byte[] content = new byte[5_000];
    new SplittableRandom(1).nextBytes(content);
    try (Kubo kubo = Kubo.start();
        KuboClient daemon = new KuboClient(kubo.api(), KuboTimeouts.DEFAULT)) {
      String file = kubo.add(content, "--chunker=size-1000", "--hash=sha2-512");
      String node =
          "[{\"/\":\"%s\"},{\"a\":{\"/\":\"%<s\"},\"b\":{\"/\":{\"bytes\":\"AA\"}}}]"
              .formatted(file);
      String root = new String(kubo.pipe(node.getBytes(UTF_8), "dag", "put"), UTF_8).strip();
      BlockChecker checker = new BlockChecker(daemon);
      AtomicLong bytes = new AtomicLong();
      assertNull(checker.check(root, true, bytes::addAndGet));
      assertEquals(daemon.dagSizes(List.of(root)).getFirst(), bytes.get());

      String leaf = kubo.run("refs", file).lines().toList().get(2);
      kubo.run("block", "rm", leaf);
      BlockChecker.Damage damage = checker.check(root, true, _ -> {});
      assertNotNull(damage);
      assertEquals("block " + leaf + " is missing", damage.toString());
      assertNull(checker.check(root, false, _ -> {}));
    }
  }

  @Test
  void malformedDagPbIsRejected() {
    for (String hex :
        List.of("12", "1205", "12020a05", "12030a0100", "0d00", "12ffffffffffffffffff01")) {
      assertThrows(IOException.class, () -> BlockLinks.ofDagPb(HexFormat.of().parseHex(hex)), hex);
    }
  }
}
