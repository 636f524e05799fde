package dev.pinfold.contentbackup.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.pinfold.base.Sha256;
import dev.pinfold.content.car.CarFormat;
import dev.pinfold.contentbackup.archive.PackWriter.Verdict;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PinMode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PackWriterTest extends SiteFixture {
  private static final long DAG_JSON = 0x129;

  private Verdict export(Cid cid, PinMode mode, byte[] car) {
    site.settle();
    try (PackWriter writer = site.archive.writer()) {
      Verdict verdict =
          writer.add(cid, mode, ContentOwners.NONE, new ByteArrayInputStream(car)).verdict();
      writer.commit();
      return verdict;
    }
  }

  private Verdict export(SampleDag dag) {
    return export(dag.root(), PinMode.RECURSIVE, dag.car());
  }

  @Test
  void add_smallAndLargePins_packsAndSplitsThem() throws IOException {
    site.backUp(A, B, LARGE, C);
    site.assertStored(A, B, LARGE, C);
    assertEquals(site.copyOf(A).pack(), site.copyOf(B).pack());
    assertEquals(3, site.copyOf(LARGE).segments());
    site.settle();
    assertEquals(4, site.archive.status().pins());
    assertEquals(site.files(".car").size(), site.archive.status().objects());
  }

  @Test
  void add_missingOrCorruptBlock_storesOnlyTheOtherPins() throws IOException {
    site.settle();
    try (PackWriter writer = site.archive.writer()) {
      A.addTo(writer);
      for (SampleDag dag : List.of(B, LARGE)) {
        for (Cid block : dag.blocks().keySet()) {
          assertEquals(Verdict.INVALID, dag.with(all -> all.remove(block)).addTo(writer).verdict());
          assertEquals(
              Verdict.INVALID,
              dag.with(all -> all.put(block, new byte[9])).addTo(writer).verdict());
        }
      }
      C.addTo(writer);
      writer.commit();
    }
    site.assertStored(A, C);
    assertNull(site.archive.lookup(LARGE.root()));
  }

  @Test
  void add_truncatedOrChangedAtAnyByte_isInvalid() {
    site.settle();
    byte[] car = A.car();
    try (PackWriter writer = site.archive.writer()) {
      for (int at = CarFormat.header(List.of(A.root())).length; at < car.length; at++) {
        byte[] changed = car.clone();
        changed[at] ^= (byte) 0x81;
        for (byte[] bad : List.of(changed, Arrays.copyOf(car, at))) {
          assertEquals(
              Verdict.INVALID,
              writer
                  .add(
                      A.root(),
                      PinMode.RECURSIVE,
                      ContentOwners.NONE,
                      new ByteArrayInputStream(bad))
                  .verdict());
        }
      }
    }
  }

  @Test
  void add_unrelatedBlocks_dropsThem() throws IOException {
    assertEquals(
        Verdict.STORED,
        export(A.root(), PinMode.RECURSIVE, B.with(all -> all.putAll(A.blocks())).car()));
    site.assertStored(A);
  }

  @Test
  void add_linkInsideInlineBlock_requiresItsTarget() {
    Cid inline =
        Cid.v1(
            DAG_JSON,
            Multihash.of(
                Multihash.IDENTITY, ("[ { \"/\" : \"" + A.root() + "\" } ]").getBytes(UTF_8)));
    assertEquals(Verdict.INVALID, export(new SampleDag(inline, Map.of())));
    assertEquals(Verdict.STORED, export(new SampleDag(inline, A.blocks())));
  }

  @Test
  void add_unsupportedBlock_isUnverifiableOnlyIfGenuine() {
    SampleDag git = SampleDag.of(0x78, new byte[9], Map.of());
    byte[] huge = new byte[DagVerifier.BLOCK_BYTES_MAX + 1];
    Cid unknownHash = Cid.v1(Cid.RAW, Multihash.of(0x1234, new byte[32]));
    assertEquals(Verdict.UNVERIFIABLE, export(git));
    assertEquals(
        Verdict.UNVERIFIABLE, export(new SampleDag(unknownHash, Map.of(unknownHash, new byte[1]))));
    assertEquals(Verdict.UNVERIFIABLE, export(SampleDag.of(Cid.RAW, huge, Map.of())));
    assertEquals(Verdict.INVALID, export(A.with(all -> all.put(A.last(), huge))));
    assertEquals(Verdict.INVALID, export(A.root(), PinMode.RECURSIVE, git.car()));
  }

  @Test
  void add_directAndRecursiveCopies_keepsTheRecursiveOne() throws IOException {
    export(A.root(), PinMode.DIRECT, A.car());
    assertEquals(Set.of(A.root()), site.read(A.root()));
    site.backUp(A, A);
    export(A.root(), PinMode.DIRECT, A.car());
    site.settle();
    site.assertStored(A);
  }

  @Test
  void add_withKey_storesNoPlainTextAndDecryptsOffline() throws IOException {
    byte[] key = Sha256.of("key");
    Path secret = Files.createDirectory(directory.resolve("secret"));
    try (Site encrypted = new Site(secret, "store", "cluster", key)) {
      encrypted.backUp(A, B, LARGE);
      encrypted.assertReadable(A, B, LARGE);
      for (Path file : encrypted.files(".enc")) {
        assertFalse(Files.readString(file, ISO_8859_1).matches("(?s).*(version|recursive).*"));
      }
      List<String> damaged = new ArrayList<>();
      for (byte[] wrong : Arrays.asList(null, new byte[32])) {
        assertFails(
            "backup_key",
            () -> new OfflineArchive(encrypted.target, wrong, damaged::add).decryptTo(site.target));
      }
      OfflineArchive offline = new OfflineArchive(encrypted.target, key, damaged::add);
      assertFails("backup_target_unsuitable", () -> offline.decryptTo(encrypted.target));
      assertEquals(4, offline.decryptTo(site.target));
      Site.flipLastByte(encrypted.files(".car.enc").getFirst());
      assertEquals(3, offline.decryptTo(site.target));
      assertEquals(1, damaged.size());
    }
    site.settle();
    site.assertStored(A, B, LARGE);
  }
}
