package dev.pinfold.http.uploads;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.TokenLimits;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.cluster.Multipart;
import dev.pinfold.http.cluster.TestCluster;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The tus routes against Kubo.
@Tag("daemons")
class ResumableUploadsTest extends UploadFixture {

  private static final Poll POLL = Poll.every(5, Duration.ofSeconds(60));
  private static final byte[] CONTENT = random(700_000);

  private String halfSent() {
    String upload = create(CONTENT.length);
    send(patch(upload, CONTENT, 0, 300_000).leave());
    return upload;
  }

  @Test
  void options_reportTheProtocol() {
    MemoryTransport response = expect(204, send(new MemoryTransport("OPTIONS", "/v1/uploads")));
    assertEquals("1.0.0", header(response, "Tus-Version"));
    assertEquals("creation,expiration,termination", header(response, "Tus-Extension"));
    long max = Long.parseLong(header(response, "Tus-Max-Size"));
    expect(413, "upload_too_large", send(creation("/v1/uploads", max + 1)));
    create(max);
  }

  @Test
  void patch_brokenConnectionAndRestart_resumesWithTheCidOfIpfsAdd() throws IOException {
    String upload = halfSent();
    restart("a", null);
    assertEquals(300_000, offset(upload));
    assertNull(head(upload).headers().get("Pinfold-Cid"));

    finishAndCheck(upload, CONTENT, 300_000);

    String cid = kubo.add(CONTENT, "--cid-version=1");
    assertEquals(cid, header(head(upload), "Pinfold-Cid"));
    assertEquals(CONTENT.length, offset(upload));
    String status = send(new MemoryTransport("GET", upload)).body();
    assertTrue(status.contains("\"state\":\"complete\",\"roots\":[{\"cid\":\"" + cid), status);
    assertEquals(List.of(), partFiles());
    assertEquals(0, spool.usedBytes() + spool.reservedBytes());
  }

  @Test
  void patch_whileAStaleConnectionIsOpen_replacesIt() throws Exception {
    String upload = create(CONTENT.length);
    MemoryTransport stale = patch(upload, CONTENT, 0, 1_000);
    Thread blocked = sendInBackground(stale);
    POLL.until("the first bytes", () -> offset(upload) == 1_000);

    expect(204, send(patch(upload, CONTENT, 1_000, 2_000).finish()));
    stale.send("late bytes").finish();
    blocked.join();

    expect(409, "upload_offset_mismatch", stale);
    finishAndCheck(upload, CONTENT, 2_000);
  }

  @Test
  void requests_invalid_getTheStatusOfTusAndLoseNoByte() throws IOException {
    String upload = halfSent();
    expect(409, "upload_offset_mismatch", sendRest(upload, CONTENT, 299_999));
    expect(409, "upload_offset_mismatch", sendRest(upload, CONTENT, 300_001));
    expect(404, "upload_not_found", sendRest(altered(upload), CONTENT, 300_000));
    Map.of("Content-Type", 415, "Tus-Resumable", 412, "Upload-Offset", 400)
        .forEach((name, status) ->
            expect(status, send(patch(upload, CONTENT, 300_000, 300_001).with(name, "x"))));
    expect(
        413,
        "upload_too_large",
        send(patch(upload, CONTENT, 300_000, 300_001).with("Content-Length", "400001")));
    expect(400, "invalid_header", send(tus("POST", "/v1/uploads").finish()));
    expect(400, "invalid_header", send(creation("/v1/uploads", 1).with("Upload-Metadata", "a *")));
    expect(400, "unknown_class", send(creation("/v1/uploads?class=none", 1)));
    expect(400, "invalid_name", send(creation("/v1/uploads?name=" + "n".repeat(1_025), 1)));
    assertEquals(300_000, offset(upload));

    expect(413, send(patch(upload, CONTENT, 300_000, CONTENT.length).send("excess").finish()));
    assertEquals(kubo.add(CONTENT, "--cid-version=1"), header(head(upload), "Pinfold-Cid"));
  }

  @Test
  void upload_formAsFiletype_pinsTheDirectoryOfIpfsAdd() throws IOException {
    Path site = Files.createDirectories(directory.resolve("site"));
    Files.write(site.resolve("a"), CONTENT);
    Files.writeString(site.resolve("b"), "b");
    byte[] form = new Multipart().file("site/a", CONTENT).file("site/b", new byte[] {'b'}).bytes();
    String metadata = "filetype " + base64(Multipart.TYPE);
    String upload =
        create(
            creation("/v1/uploads?file-names=encoded", form.length)
                .with("Upload-Metadata", metadata));
    assertEquals(metadata, header(head(upload), "Upload-Metadata"));

    String cid = header(expect(204, sendRest(upload, form, 0)), "Pinfold-Cid");

    assertTrue(kubo.isPinned(cid));
    assertEquals(kubo.run("add", "-rQ", "--cid-version=1", site.toString()).strip(), cid);
  }

  @Test
  void upload_truncatedForm_failsAndPinsNothing() throws IOException {
    byte[] form = Arrays.copyOf(new Multipart().file("a", CONTENT).bytes(), 600_000);
    String upload =
        create(
            creation("/v1/uploads", form.length)
                .with("Upload-Metadata", "filetype " + base64(Multipart.TYPE)));

    expect(400, "malformed_body", sendRest(upload, form, 0));

    expect(400, head(upload));
    assertEquals(List.of(), partFiles());
    assertEquals(List.of(), cluster.pinned());
    cluster.cleanUpUploads();
    assertEquals(List.of(), kubo.pins());
  }

  @Test
  void upload_wrappedFile_keepsItsName() throws IOException {
    String upload =
        create(
            creation("/v1/uploads?wrap=true", CONTENT.length)
                .with("Upload-Metadata", "filename " + base64("é\uFFFD+ \"1\".txt")));
    String cid = header(expect(204, sendRest(upload, CONTENT, 0)), "Pinfold-Cid");
    assertEquals("é\uFFFD+ \"1\".txt", kubo.run("ls", cid).strip().split(" ", 3)[2]);
  }

  @Test
  void create_emptyFile_completesAtOnce() throws IOException {
    MemoryTransport creation = creation("/v1/uploads", 0);
    create(creation);
    assertEquals(List.of(header(creation, "Pinfold-Cid")), cluster.pinned());
    assertEquals(kubo.pins(), cluster.pinned());
  }

  @Test
  void upload_carFile_pinsItsRootUnlessABlockIsDenied() throws IOException {
    String root = kubo.add(CONTENT, "--cid-version=1");
    String leaf = kubo.run("refs", root).lines().findFirst().orElseThrow();
    byte[] car = kubo.pipe(new byte[0], "dag", "export", root);
    kubo.run("repo", "gc");

    deny(path -> path.contains(leaf));
    String denied = create(creation("/v1/uploads?format=car", car.length));
    expect(400, "cid_denied", sendRest(denied, car, 0));
    assertFalse(kubo.hasBlock(root));
    assertEquals("failed", json(send(tus("GET", denied))).required("state").asText());

    deny(_ -> false);
    expect(204, sendRest(create(creation("/v1/uploads?format=car", car.length)), car, 0));
    assertEquals(List.of(root), cluster.pinned());
    assertArrayEquals(CONTENT, kubo.pipe(new byte[0], "cat", root));
  }

  @Test
  void head_daemonFailedAfterTheLastByte_reportsNoOffsetUntilPinned() throws IOException {
    String upload = halfSent();
    kubo.kill();
    expect(503, sendRest(upload, CONTENT, 300_000));
    restart("a", null);
    assertNull(expect(503, head(upload)).headers().get("Upload-Offset"));
    kubo.restart();

    String cid = header(expect(200, head(upload)), "Pinfold-Cid");

    assertArrayEquals(CONTENT, kubo.pipe(new byte[0], "cat", cid));
    assertEquals(List.of(cid), cluster.pinned());
  }

  @Test
  void head_serverStoppedWhileTheDaemonStores_storesTheBytesAgain() throws Exception {
    byte[] content = random(5 << 20);
    String root = kubo.add(content);
    byte[] car = kubo.pipe(new byte[0], "dag", "export", root);
    String upload = create(creation("/v1/uploads?format=car", car.length));
    // The denylist is asked about the blocks just before they are sent to the daemon.
    CompletableFuture<Thread> checking = new CompletableFuture<>();
    CompletableFuture<Boolean> frozen = new CompletableFuture<>();
    deny(_ -> checking.complete(Thread.currentThread()) && !frozen.join());
    MemoryTransport last = patch(upload, car, 0, car.length).finish();
    Thread waiting = sendInBackground(last);
    Thread pinning = checking.get();
    kubo.freeze(true);
    try {
      frozen.complete(true);
      POLL.until(
          "the call to the daemon",
          () ->
              Stream.of(pinning.getStackTrace())
                  .anyMatch(frame -> frame.getClassName().endsWith("KuboContent")));
      restart("a", null);
      waiting.join();
    } finally {
      kubo.freeze(false);
    }

    expect(503, "upload_pending", last);
    assertEquals(root, header(expect(200, head(upload)), "Pinfold-Cid"));
    assertTrue(kubo.isPinned(root));
  }

  @Test
  void head_pinningFailedAfterTheClientLeft_reportsThatFailureOnce() throws Exception {
    String upload = halfSent();
    Semaphore proceed = new Semaphore(0);
    CompletableFuture<Thread> task = new CompletableFuture<>();
    deny(_ -> {
      if (task.complete(Thread.currentThread())) {
        proceed.acquireUninterruptibly();
        throw new ProblemException(Problem.of(Problem.Kind.UNAVAILABLE, "outage", "outage"));
      }
      return false;
    });
    Thread client = sendInBackground(patch(upload, CONTENT, 300_000, CONTENT.length).finish());
    Thread pinning = task.get();
    client.interrupt();
    client.join();
    proceed.release();
    pinning.join();

    expect(503, "outage", head(upload));
    finishAndCheck(upload, CONTENT, CONTENT.length);
  }

  @Test
  void requests_afterTheOwnerUnpinned_return410AndPinNothing() throws IOException {
    String upload = halfSent();
    finishAndCheck(upload, CONTENT, 300_000);
    cluster.service.release(alice, Cid.parse(cluster.pinned().getFirst()));

    expect(410, head(upload));
    expect(410, "upload_unpinned", sendRest(upload, CONTENT, CONTENT.length));

    assertEquals(List.of(), cluster.pinned());
  }

  /// The server stops after it has recorded the roots, before or after the pin request.
  @ParameterizedTest
  @CsvSource({"false, false, 200, 1", "true, false, 200, 1", "true, true, 410, 0"})
  void head_crashAroundThePinRequest_pinsUnlessTheOwnerHasUnpinned(
      boolean requested, boolean removed, int status, int pins) throws IOException {
    Cid cid = Cid.parse(kubo.add(CONTENT, "--cid-version=1"));
    String upload = halfSent();
    try (PartFile file = PartFile.open(partFiles().getFirst())) {
      file.append(Arrays.copyOfRange(CONTENT, 300_000, CONTENT.length), 400_000);
    }
    UploadRecord.update(
        cluster.registry,
        RecordKind.UPLOADS.list(cluster.registry, "", 1).firstKey(),
        record ->
            record.with(
                new UploadRecord.Pinning(
                    cluster.clock.instant(), List.of(new UploadHandler.Root(cid, "file")))));
    if (requested) {
      cluster.service.want(alice, Wish.of(cid, PinSpec.DEFAULT, true));
    }
    if (removed) {
      cluster.service.release(alice, cid);
    }
    restart("a", null);

    expect(status, head(upload));

    assertEquals(pins, cluster.pinned().size());
    assertEquals(List.of(), partFiles());
  }

  @Test
  void create_reservesBytesAgainstOtherUploads_andCanSpendThem() throws IOException {
    services.byteQuotas().set(alice, 1_000_000);
    String upload = halfSent();
    restart("a", null);

    expect(403, "quota_exceeded", send(creation("/v1/uploads", 300_001)));
    expect(
        403,
        "quota_exceeded",
        send(new Multipart().file("a", random(300_001)).post("/v1/uploads")));
    create(290_000);

    finishAndCheck(upload, CONTENT, 300_000);
  }

  @Test
  void create_reservesBytesAgainstPinRequestsOfKnownSize() throws IOException {
    finishAndCheck(create(CONTENT.length), CONTENT, 0);
    Wish same = Wish.of(Cid.parse(cluster.pinned().getFirst()), PinSpec.DEFAULT, true);
    Owner bob = services.owners().create("bob", Quota.UNLIMITED);
    services.byteQuotas().set(bob, 1_000_000);
    UploadGrant grant =
        new UploadGrant(bob.number(), "bob", true, "", "", TokenLimits.NONE, false, null);
    UploadRecord reserving =
        uploads.create(bob.number() + "-" + UploadSecrets.random(), grant, "secret", 400_000, "");

    Problem problem =
        assertThrows(ProblemException.class, () -> cluster.service.want(bob, same)).problem();
    assertEquals(400_000L, problem.details().get("reserved_bytes"));

    uploads.terminate(reserving);
    cluster.service.want(bob, same);
  }

  @Test
  void create_reservesAPinAgainstPinRequests_andCanSpendIt() throws IOException {
    Owner limited = services.owners().change("alice", new Quota(1, 0), false);
    String upload = halfSent();

    expect(403, "quota_exceeded", send(creation("/v1/uploads", 1)));
    Wish other = Wish.of(TestCluster.cid("other"), PinSpec.DEFAULT, true);
    assertEquals(
        "quota_exceeded",
        assertThrows(ProblemException.class, () -> cluster.service.want(limited, other))
            .problem()
            .code());

    finishAndCheck(upload, CONTENT, 300_000);
  }

  @Test
  void patch_quotaLoweredMeanwhile_keepsTheBytesUntilItIsRaised() throws IOException {
    String upload = halfSent();
    services.byteQuotas().set(alice, 1_000);
    expect(403, "quota_exceeded", sendRest(upload, CONTENT, 300_000));
    services.byteQuotas().set(alice, 0);
    finishAndCheck(upload, CONTENT, CONTENT.length);
  }

  @Test
  void create_spoolReservedBeforeARestart_isRejected() throws IOException {
    create(5 << 20);
    restart("a", null);
    expect(503, "spool_full", send(creation("/v1/uploads", 2 << 20)));
    assertEquals(5 << 20, services.reservations().bytes(alice.number()));
  }

  @Test
  void create_beyondTheLimitPerOwner_isRejected() {
    for (int i = 0; i < ResumableUploads.PER_OWNER_MAX; i++) {
      create(1);
    }
    expect(429, "too_many_uploads", send(creation("/v1/uploads", 1)));
  }

  @ParameterizedTest
  @CsvSource({"termination, 404", "expiry, 410", "revocation, 410", "owner removal, 410"})
  void upload_ended_freesQuotaAndDisk(String cause, int status) throws IOException {
    services.byteQuotas().set(alice, 1_000_000);
    String upload = halfSent();
    assertEquals(300_000, services.byteQuotas().remaining(alice));

    switch (cause) {
      case "termination" -> expect(204, send(tus("DELETE", upload)));
      case "expiry" -> cluster.pass(UploadRecord.LIFETIME);
      case "revocation" -> services.owners().tokens().revoke(token.id());
      default -> services.departures().remove("alice", true);
    }
    expect(status, sendRest(upload, CONTENT, 300_000));
    uploads.sweep();

    assertEquals(0, services.reservations().bytes(alice.number()));
    assertEquals(0, spool.usedBytes() + spool.reservedBytes());
    assertEquals(List.of(), partFiles());
    cluster.pass(UploadRecord.LIFETIME);
    uploads.sweepRecords();
    assertEquals(Map.of(), RecordKind.UPLOADS.list(cluster.registry, "", 1));
  }

  @Test
  void upload_activeForLongerThanItsLifetime_doesNotExpire() throws IOException {
    String upload = halfSent();
    cluster.pass(Duration.ofHours(20));
    expect(204, send(patch(upload, CONTENT, 300_000, 400_000).finish()));
    cluster.pass(Duration.ofHours(20));
    cluster.live("peer-1", "ipfs-1");
    uploads.sweep();
    finishAndCheck(upload, CONTENT, 400_000);
  }

  @Test
  void head_bytesOnAnUnreachableServer_waitsAndThenRestarts() throws IOException {
    String upload = halfSent();
    restart("b", null);
    expect(503, "upload_pending", head(upload));
    cluster.pass(ResumableUploads.TAKEOVER_DELAY);

    // A request to the server with the bytes starts the delay again.
    restart("a", null);
    assertEquals(300_000, offset(upload));
    restart("b", null);
    assertEquals("2", header(expect(503, head(upload)), "Retry-After"));
    cluster.pass(ResumableUploads.TAKEOVER_DELAY);
    assertEquals(0, offset(upload));

    restart("a", null);
    Files.setLastModifiedTime(partFiles().getFirst(), FileTime.fromMillis(0));
    uploads.sweep();
    assertEquals(List.of(), partFiles());
    restart("b", null);
    cluster.live("peer-1", "ipfs-1");
    finishAndCheck(upload, CONTENT, 0);
  }

  @Test
  void head_bytesOnAnotherMember_copiesThem() throws IOException {
    String upload = halfSent();
    PartDirectory former = new PartDirectory(directory.resolve("a"));
    restart(
        "b",
        (name, receiver) ->
            former.send(name, receiver) ? RemoteParts.Result.COPIED : RemoteParts.Result.ABSENT);
    assertEquals(CONTENT.length, spool.reservedBytes());
    assertEquals(300_000, offset(upload));
    finishAndCheck(upload, CONTENT, 300_000);
  }

  @Test
  void sweep_oldFiles_deletesOnlyThoseWithoutAnUpload() throws IOException {
    String upload = halfSent();
    Path own = partFiles().getFirst();
    Path orphan = own.resolveSibling(PartDirectory.newName("7-" + UploadSecrets.random()));
    Files.setLastModifiedTime(Files.copy(own, orphan), FileTime.fromMillis(0));
    Files.setLastModifiedTime(own, FileTime.fromMillis(0));

    uploads.sweep();

    assertEquals(List.of(own), partFiles());
    assertEquals(300_000, offset(upload));
  }

  @Test
  void patch_tokenLimitedToANetwork_isAcceptedOnlyFromThereAndNamesTheToken() throws IOException {
    limits = new TokenLimits(List.of("192.0.2.0/24"), List.of());
    restart("a", null);
    byte[] content = random(100);
    String upload = create(content.length);

    expect(
        403,
        "network_not_allowed",
        send(patch(upload, content, 0, content.length).with("Via", "1.1 proxy").finish()));
    finishAndCheck(upload, content, 0);
    PinEvent created =
        services.store().events(Cid.parse(cluster.pinned().getFirst()), 50).getLast();
    assertEquals("token:" + token.id(), EventDetails.of(created).actor());
  }
}
