package dev.pinfold.http.uploads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.cluster.Multipart;
import dev.pinfold.http.cluster.UploadHandler.Root;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the quota that forms and resumable uploads reserve.
@Tag("daemons")
class UploadReservationsTest extends UploadFixture {

  private static final String LIST = "/v1/unfinished-uploads";
  private static final String KEY = "k".repeat(32);
  private static final byte[] CONTENT = random(700_000);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void patch_concurrentUploadsThatFillTheQuota_allSucceed(boolean pinQuota)
      throws InterruptedException {
    int count = 12;
    long total = 0;
    for (int round = 1; round <= 3; round++) {
      total += count;
      if (pinQuota) {
        services.owners().change("alice", new Quota(total, 0), false);
      } else {
        services.byteQuotas().set(alice, total * 10_100);
      }
      List<MemoryTransport> patches = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        byte[] content = random(10_000 + round * count + i);
        patches.add(patch(create(content.length), content, 0, content.length).finish());
      }
      expect(403, "quota_exceeded", send(creation("/v1/uploads", 10_000)));

      for (Thread thread : patches.stream().map(this::sendInBackground).toList()) {
        thread.join();
      }

      patches.forEach(response -> expect(204, response));
      assertEquals(total, cluster.pinned().size());
    }
  }

  @Test
  void cancel_uploadThatTheErrorNames_freesItsQuotaAndFile() throws IOException {
    services.byteQuotas().set(alice, 1_000_000);
    String upload = create(creation("/v1/uploads?name=video", CONTENT.length));
    expect(204, send(patch(upload, CONTENT, 0, 300_000).finish()));
    JsonNode details =
        tree(expect(403, send(creation("/v1/uploads", CONTENT.length)))).path("details");
    JsonNode listed = unfinished().path(0);
    assertEquals(listed.path("id"), details.path("largest_upload"));
    assertEquals("video", listed.path("name").asText());
    assertEquals(CONTENT.length, listed.path("reserved_bytes").asLong());

    expect(204, cancel(listed.path("id").asText()));

    assertEquals(0, unfinished().size());
    assertEquals(List.of(), partFiles());
    expect(404, head(upload));
    finishAndCheck(create(CONTENT.length), CONTENT, 0);
  }

  @Test
  void cancel_uploadOfAnotherOwner_isNotFound() throws IOException {
    Owner bob = services.owners().create("bob", Quota.UNLIMITED);
    String id = bob.number() + "-" + UploadSecrets.random();
    uploads.create(
        id,
        new UploadGrant(bob.number(), "bob", true, "", "", limits, false, null),
        "secret",
        1,
        "");

    expect(404, "upload_not_found", cancel(id));
    expect(404, "upload_not_found", cancel("9999999999-" + UploadSecrets.random()));
    expect(403, send(new MemoryTransport("GET", LIST + "?owner=bob").finish()));

    assertEquals(0, unfinished().size());
    assertEquals(1, services.reservations().of(bob.number()).size());
  }

  @Test
  void form_inProgress_reservesQuotaUntilItIsCancelled() throws IOException, InterruptedException {
    services.byteQuotas().set(alice, 1_000_000);
    byte[] body = new Multipart().file("a", CONTENT).bytes();
    MemoryTransport form =
        new MemoryTransport("POST", "/v1/uploads", "Content-Type", Multipart.TYPE)
            .send(Arrays.copyOf(body, 650_000));
    Thread receiving = sendInBackground(form);
    while (unfinished().path(0).path("reserved_bytes").asLong() < 500_000) {
      assertTrue(receiving.isAlive(), form::body);
      Thread.sleep(Duration.ofMillis(10));
    }
    expect(403, "quota_exceeded", send(creation("/v1/uploads", CONTENT.length)));

    expect(204, cancel(unfinished().path(0).path("id").asText()));

    create(CONTENT.length);
    form.send(Arrays.copyOfRange(body, 650_000, body.length)).finish();
    receiving.join();
    expect(404, "upload_not_found", form);
    assertEquals(List.of(), cluster.pinned());
  }

  @Test
  void create_sameResumeKey_continuesOnlyAnEqualUnfinishedUpload() throws IOException {
    String upload = create(keyed("/v1/uploads", KEY));
    expect(204, send(patch(upload, CONTENT, 0, 300_000).finish()));
    restart("a", null);

    assertNotEquals(upload, create(keyed("/v1/uploads", KEY + "2")));
    assertNotEquals(upload, create(keyed("/v1/uploads?name=other", KEY)));
    expect(400, "invalid_header", send(keyed("/v1/uploads", "short")));
    assertEquals(upload, create(keyed("/v1/uploads", KEY)));

    assertEquals(300_000, offset(upload));
    finishAndCheck(upload, CONTENT, 300_000);
    assertNotEquals(upload, create(keyed("/v1/uploads", KEY)));
  }

  @Test
  void sweep_serverStoppedAfterTheRequests_freesTheReservation() throws IOException {
    finishAndCheck(create(CONTENT.length), CONTENT, 0);
    String upload = create(CONTENT.length);
    List<Root> roots = List.of(new Root(Cid.parse(cluster.pinned().getFirst()), "file"));
    UploadRecord.update(
        cluster.registry,
        unfinished().path(0).path("id").asText(),
        old -> old.with(new UploadRecord.Pinning(services.clock().instant(), roots)));
    cluster.pass(PartDirectory.ORPHAN_AGE.plusSeconds(1));

    restart("a", null);

    assertEquals(0, unfinished().size());
    assertEquals(cluster.pinned().getFirst(), header(head(upload), "Pinfold-Cid"));
  }

  private static MemoryTransport keyed(String target, String key) {
    return creation(target, CONTENT.length).with("Pinfold-Resume-Key", key);
  }

  private MemoryTransport cancel(String id) {
    return send(new MemoryTransport("DELETE", LIST + "/" + id).finish());
  }

  private JsonNode unfinished() throws IOException {
    return tree(expect(200, send(new MemoryTransport("GET", LIST).finish()))).path("uploads");
  }

  private static JsonNode tree(MemoryTransport response) throws IOException {
    return new ObjectMapper().readTree(response.bytes());
  }
}
