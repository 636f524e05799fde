package dev.pinfold.contentbackup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PinMode;
import dev.pinfold.systems.Kubo;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Uses Kubo as the source of exports and as the judge of the stored files.
@Tag("daemons")
class KuboRoundTripTest extends SiteFixture {

  private static String put(Kubo kubo, String codec, String... links) throws IOException {
    String list =
        Arrays.stream(links)
            .map(link -> "{\"/\":\"" + link + "\"}")
            .collect(Collectors.joining(",", "[", "]"));
    return new String(
            kubo.pipe(list.getBytes(UTF_8), "dag", "put", "--store-codec=" + codec), UTF_8)
        .strip();
  }

  /// Returns a link to a new block that nothing else links to.
  private static String link(Kubo kubo, String content) throws IOException {
    return "{\"/\":\"" + block(kubo, "raw", content) + "\"}";
  }

  private static String block(Kubo kubo, String codec, String text) throws IOException {
    return new String(
            kubo.pipe(text.getBytes(UTF_8), "block", "put", "--cid-codec=" + codec), UTF_8)
        .strip();
  }

  private static List<String> addSamples(Kubo kubo) throws IOException {
    byte[] data = new byte[20_000];
    new SplittableRandom(1).nextBytes(data);
    String file = kubo.add(data, "--chunker=size-100");
    Multihash hash = Cid.parse(file).multihash();
    String inline = kubo.add(new byte[3], "--inline");
    return List.of(
        file,
        inline,
        kubo.add(new byte[0], "--cid-version=1"),
        kubo.add(new byte[20_000], "--chunker=size-100"),
        kubo.add(data, "--hash=blake3"),
        put(kubo, "dag-json", inline, file),
        block(kubo, "dag-json", "[".repeat(1_010) + link(kubo, "deep") + "]".repeat(1_010)),
        block(kubo, "dag-json", "{\"" + "n".repeat(60_000) + "\": " + link(kubo, "name") + "}"),
        block(kubo, "dag-json", "[" + link(kubo, "escape").replace("\"/", " \"\\u002f") + "]"),
        block(kubo, "dag-json", "[{\"/\":{\"bytes\":\"AA\"}},{\"a\":\"\\\"}]\"},{\"/\":1}]"),
        // One block under three CIDs.
        put(
            kubo,
            "dag-cbor",
            Cid.v1(Cid.RAW, hash).toString(),
            file,
            Cid.v1(Cid.DAG_PB, hash).toString()));
  }

  @Test
  void dagImport_allStoredFiles_pinsEveryRecursiveRoot() throws IOException {
    site.settle();
    try (Kubo kubo = Kubo.start();
        PackWriter writer = site.archive.writer()) {
      List<String> roots = addSamples(kubo);
      for (String root : roots) {
        byte[] car = kubo.pipe(new byte[0], "--offline", "dag", "export", root);
        assertEquals(
            "",
            writer
                .add(
                    Cid.parse(root),
                    PinMode.RECURSIVE,
                    ContentOwners.NONE,
                    new ByteArrayInputStream(car))
                .reason(),
            root);
      }
      writer.add(A.root(), PinMode.DIRECT, ContentOwners.NONE, new ByteArrayInputStream(A.car()));
      writer.commit();
      kubo.wipe();
      kubo.run(
          Stream.concat(
                  Stream.of("--offline", "dag", "import"),
                  site.files(".car").stream().map(Path::toString))
              .toArray(String[]::new));
      assertTrue(kubo.pins().containsAll(roots));
      assertTrue(kubo.hasBlock(A.root().toString()));
    }
  }
}
