package dev.pinfold.contentbackup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.Wish;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("backups")
class RetentionTest extends SiteFixture {
  private static final int KEEP = Site.KEEP_SECONDS;

  @Test
  void unpin_afterTheRetentionPeriod_reclaimsSparsePacks() throws IOException {
    site.backUp(A, B, C, LARGE);
    site.run(KEEP);
    List.of(A, C, LARGE).forEach(site::unpin);
    site.run(KEEP);
    site.assertStored(A, B, C, LARGE);
    site.restart();
    site.run(75);
    site.assertStored(B);
    assertEquals(1, site.archive.status().pins());
    assertEquals(site.copyOf(B).bytes(), site.archive.status().bytes());
  }

  @Test
  void unpin_inDensePack_isRemovedAfterTwoPeriods() throws IOException {
    site.backUp(A, B, C);
    site.unpin(A);
    site.run(2 * KEEP);
    site.assertStored(A, B, C);
    site.run(50);
    site.assertStored(B, C);
  }

  @Test
  void unpin_pinnedBrieflyBetweenReviews_restartsThePeriod() throws IOException {
    site.backUp(A);
    site.unpin(A);
    site.run(KEEP);
    site.pin(A.root());
    site.unpin(A);
    site.run(KEEP);
    site.assertStored(A);
    site.run(50);
    site.assertStored();
  }

  @Test
  void unpin_clockJumps_doesNotShortenThePeriod() throws IOException {
    site.backUp(A);
    site.unpin(A);
    for (int days : new int[] {0, 1, -400, 800}) {
      site.clock.advance(Duration.ofDays(days));
      site.run(50);
    }
    site.assertStored(A);
    site.run(KEEP);
    site.assertStored();
  }

  @Test
  void unpin_otherCidVersionIsPinned_keepsTheContent() throws IOException {
    SampleDag folder = SampleDag.of(Cid.DAG_PB, new byte[] {0x0a, 2, 8, 1}, Map.of());
    Cid v0 = Cid.v0(folder.root().multihash());
    site.backUp(folder);
    site.pin(v0);
    site.unpin(folder);
    site.run(2 * KEEP);
    assertEquals(Set.of(folder.root()), site.read(v0));
  }

  @Test
  void unpin_directPinRemains_keepsOnlyTheRootAfterThePeriod() throws IOException {
    site.backUp(LARGE);
    site.unpin(LARGE);
    PinSpec direct = PinSpec.DEFAULT.toBuilder().mode(PinMode.DIRECT).build();
    site.services
        .pins()
        .want(site.services.owners().ensure("other"), Wish.of(LARGE.root(), direct, true));

    site.run(KEEP);
    site.assertStored(LARGE);

    site.run(3 * KEEP);
    assertEquals(Set.of(LARGE.root()), site.read(LARGE.root()));
    assertEquals(1, site.files(".car").size());
  }

  @Test
  void reclaim_pinnedAgainDuringTheRewrite_keepsTheContent() throws IOException {
    site.backUp(A, B);
    site.unpin(A);
    site.target.afterPut = _ -> site.pin(A.root());
    site.run(2 * KEEP);
    assertNotNull(site.services.store().pin(A.root()));
    site.assertStored(A, B);
  }

  @Test
  void reclaim_fullTarget_deletesExpiredPacks() throws IOException {
    site.backUp(LARGE);
    site.unpin(LARGE);
    site.target.full = true;
    site.run(KEEP + 50);
    site.assertStored();
  }

  @Test
  void takedown_ofOnePinInAPack_removesItAtOnce() throws IOException {
    site.backUp(A, B, C);
    site.denied.add(B.root());
    site.run(50);
    assertNull(site.archive.read(B.root(), 0));
    assertNotNull(site.archive.lookup(B.root()), "a rule without a purge deletes nothing");
    site.takeDown(B);
    site.settle();
    site.assertStored(A, C);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void takedown_targetFailsAtAnyPoint_losesNothingAndCompletes(int point) throws IOException {
    site.backUp(A, B, C);
    site.takeDown(B);
    site.target.pointsLeft = point;
    assertFails("backup_unreachable", site::settle);
    site.assertReadable(A, C);
    site.target.pointsLeft = Integer.MAX_VALUE;
    site.run(75);
    site.assertReadable(A, C);
    assertNull(site.archive.lookup(B.root()));
    for (Path file : site.files(".car")) {
      assertFalse(SampleDag.intactBlocks(Files.readAllBytes(file)).contains(B.last()));
    }
  }

  @Test
  void review_morePacksThanOnePage_visitsAll() throws IOException {
    List<SampleDag> dags = IntStream.range(10, 80).mapToObj(SampleDag::small).toList();
    dags.forEach(site::backUp);
    site.restart();
    assertEquals(dags.size(), site.archive.status().pins());
    dags.forEach(site::takeDown);
    site.settle();
    site.assertStored();
  }

  @Test
  void sync_unknownPacks_deletesOnlyThoseWithoutManifestAfterADay() throws IOException {
    site.target.put(PackStore.objectName("0".repeat(32), 0), A.car());
    site.target.put("content/00/notes.txt", new byte[1]);
    String damaged = "1".repeat(32);
    site.target.put(PackStore.objectName(damaged, 0), B.car());
    site.target.put(PackStore.manifestName(damaged), new byte[1]);
    site.run(23 * 3_600);
    assertEquals(2, site.files(".car").size());
    site.run(2 * 3_600);
    assertEquals(List.of(site.root.resolve(PackStore.objectName(damaged, 0))), site.files(".car"));
    assertEquals(1, site.archive.status().damagedPacks());
    site.target.delete(List.of(PackStore.objectName(damaged, 0), PackStore.manifestName(damaged)));
    site.restart();
    assertEquals(0, site.archive.status().damagedPacks());
    assertEquals(1, site.files(".txt").size());
  }

  @Test
  void review_onlyExcludedClassesRequestThePin_expiresItDespiteNewRequests() throws IOException {
    site.backUp(A, B, LARGE);
    Owner other = site.services.owners().create("other", Quota.UNLIMITED);
    site.services.pins().want(other, Wish.of(B.root(), PinSpec.DEFAULT, true));
    PinSpec direct = PinSpec.DEFAULT.toBuilder().mode(PinMode.DIRECT).build();
    site.services.pins().want(other, Wish.of(LARGE.root(), direct, true));
    site.services.classes().set(site.owner.number(), "excluded", null);
    List.of(A, B, LARGE).forEach(dag -> site.pin(dag.root()));
    site.run(Site.KEEP_SECONDS - 25);
    site.assertStored(A, B, LARGE);

    for (int i = 0; i < 6; i++) {
      site.unpin(A);
      site.pin(A.root());
      site.run(50);
    }
    site.assertStored(B, LARGE.with(all -> all.keySet().retainAll(Set.of(LARGE.root()))));
    assertEquals(List.of(), site.archive.damaged(10));
  }

  @Test
  void review_clockIsUnconfirmed_expiresNothing() throws IOException {
    site.backUp(A);
    site.unpin(A);
    site.run(25);
    site.clock.jump(Duration.ofDays(365));
    site.run(3 * Site.KEEP_SECONDS);
    site.assertStored(A);

    site.services.confirmedClock().confirm(site.clock.instant());
    site.run(2 * Site.KEEP_SECONDS);
    site.assertStored();
  }
}
