package dev.pinfold.content.blocks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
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
      AtomicLong bytes = new AtomicLong();
      assertEquals(
          List.of(),
          new BlockChecker(daemon.blocks(), root, true, _ -> true, bytes::addAndGet).next());
      assertEquals(daemon.dagSizes(List.of(root)).getFirst(), bytes.get());

      String leaf = kubo.run("refs", file).lines().toList().get(2);
      kubo.run("block", "rm", leaf);
      assertEquals(List.of("block " + leaf + " is missing"), damage(daemon, root, true));
      assertEquals(List.of(), damage(daemon, root, false));

      byte[] json = "[1.5,70000,\"text\",{\"/\":\"%s\"}]".formatted(leaf).getBytes(UTF_8);
      assertEquals(1, damage(daemon, put(kubo, json, "--cid-codec=dag-json"), true).size());
      for (String codec : List.of("json", "dag-pb", "dag-cbor")) {
        assertEquals(
            List.of(), damage(daemon, put(kubo, json, "--cid-codec=" + codec), true), codec);
      }
    }
  }

  @Test
  @Tag("daemons")
  void hashesAgreeWithKuboForEveryAcceptedFunction() throws Exception {
    byte[] data = new byte[5_000];
    new SplittableRandom(2).nextBytes(data);
    try (Kubo kubo = Kubo.start()) {
      for (String function :
          List.of(
              "sha1",
              "sha2-256",
              "sha2-512",
              "dbl-sha2-256",
              "sha3-224",
              "sha3-512",
              "shake-256",
              "keccak-256",
              "keccak-512",
              "blake2b-160",
              "blake2b-256",
              "blake2b-512",
              "blake2s-256",
              "blake3")) {
        for (int length : List.of(-1, 20)) {
          Multihash hash =
              Cid.parse(put(kubo, data, "--mhtype=" + function, "--mhlen=" + length)).multihash();
          assertTrue(BlockHashes.matches(hash, data), function);
          assertTrue(BlockHashes.differs(hash, new byte[data.length]), function);
        }
      }
    }
  }

  private static String put(Kubo kubo, byte[] data, String... options) throws IOException {
    String[] command =
        Stream.concat(Stream.of("block", "put"), Stream.of(options)).toArray(String[]::new);
    return new String(kubo.pipe(data, command), UTF_8).strip();
  }

  private static List<String> damage(KuboClient daemon, String root, boolean recursive)
      throws InterruptedException {
    return new BlockChecker(daemon.blocks(), root, recursive, _ -> true, _ -> {})
        .next().stream().map(Object::toString).toList();
  }

  @Test
  void malformedDagPbIsRejected() {
    for (String hex :
        List.of("12", "1205", "12020a05", "12030a0100", "0d00", "12ffffffffffffffffff01")) {
      assertThrows(IOException.class, () -> BlockLinks.ofDagPb(HexFormat.of().parseHex(hex)), hex);
    }
  }
}
