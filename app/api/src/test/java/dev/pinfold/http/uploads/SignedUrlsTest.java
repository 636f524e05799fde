package dev.pinfold.http.uploads;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.cluster.Multipart;
import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Signed upload URLs against Kubo.
@Tag("daemons")
class SignedUrlsTest extends UploadFixture {

  private static final byte[] CONTENT = random(1_000);

  private static MemoryTransport request(String json) {
    return new MemoryTransport("POST", "/v1/upload-urls", "Host", "pins.example:81")
        .send(json)
        .finish();
  }

  private String url(MemoryTransport request) {
    return json(expect(201, send(request))).required("url").asText();
  }

  private String path() {
    return URI.create(url(request("{\"bytes_max\":1000,\"name\":\"a&b\"}"))).getPath();
  }

  private static MemoryTransport form(String path, byte[] content) {
    return new Multipart().file("f", content).post(path);
  }

  @Test
  void create_returnsTheAddressThatTheCallerUsed() {
    String json = "{\"bytes_max\":1}";
    assertTrue(url(request(json)).startsWith("http://pins.example:81/v1/upload-urls/"));
    MemoryTransport proxied =
        request(json)
            .with("X-Forwarded-Proto", "https")
            .with("X-Forwarded-Host", "example.org, inner")
            .with("X-Forwarded-Prefix", "/pins/");
    assertTrue(url(proxied).startsWith("https://example.org/pins/v1/upload-urls/"));
  }

  @Test
  void create_invalidSettings_isRejected() {
    services.owners().create("bob", Quota.UNLIMITED);
    expect(400, send(request("{}")));
    expect(400, send(request("{\"bytes_max\":0}")));
    expect(400, send(request("{\"bytes_max\":1,\"expires_in\":\"25h\"}")));
    expect(400, "unknown_class", send(request("{\"bytes_max\":1,\"class\":\"none\"}")));
    expect(403, "not_for_owners", send(request("{\"bytes_max\":1,\"owner\":\"bob\"}")));
  }

  @Test
  void create_beyondTheLimitPerOwner_isRejectedUntilUrlsExpire() {
    path();
    byte[] record = RecordKind.UPLOAD_URLS.list(cluster.registry, "", 1).firstEntry().getValue();
    for (int i = 2; i < UploadUrls.PER_OWNER_MAX; i++) {
      RecordKind.UPLOAD_URLS.put(cluster.registry, alice.number() + "-" + i, record);
    }
    path();
    expect(429, "too_many_uploads", send(request("{\"bytes_max\":1}")));
    cluster.pass(Duration.ofMinutes(10));
    path();
  }

  @Test
  void form_afterFailedAttempts_succeedsOnceWithTheCreatorsSettings() throws IOException {
    String path = path();
    expect(413, "upload_too_large", send(form(path, random(1_001))));
    expect(400, "unknown_parameter", send(form(path + "?owner=bob", CONTENT)));
    send(new Multipart().file("f", CONTENT).unfinished(path).leave());
    // The second root exceeds the quota only when the pins are requested.
    services.owners().change("alice", new Quota(1, 0), false);
    expect(403, "quota_exceeded", send(Multipart.of("one", "two").post(path)));

    MemoryTransport response = expect(201, send(form(path, CONTENT)));

    String cid = cluster.pinned().getFirst();
    assertTrue(response.body().contains(cid));
    assertArrayEquals(CONTENT, kubo.pipe(new byte[0], "cat", cid));
    RequestRef ref =
        Objects.requireNonNull(cluster.store.pin(Cid.parse(cid))).requests().getFirst();
    assertEquals(alice.number(), ref.owner());
    assertEquals("a&b", Objects.requireNonNull(cluster.store.request(ref.id())).spec().name());
    expect(410, "upload_url_used", send(form(path, random(5))));
    expect(410, "upload_url_used", send(creation(path, 5)));
  }

  /// Starts a form, and returns once the server is reading its body.
  private Thread begin(MemoryTransport form) {
    Thread thread = sendInBackground(form);
    Poll.every(5, Duration.ofSeconds(60))
        .until(
            "the form to be read",
            () ->
                Stream.of(thread.getStackTrace())
                    .anyMatch(frame -> frame.getClassName().endsWith("MultipartReader")));
    return thread;
  }

  @ParameterizedTest
  @CsvSource({
    "form, upload_url_used, 1",
    "tus, upload_url_used, 1",
    "revocation, upload_expired, 0"
  })
  void form_overtakenWhileItArrives_pinsNothing(String by, String code, int pins) throws Exception {
    String path = path();
    MemoryTransport slow = new Multipart().file("f", random(5)).unfinished(path);
    Thread thread = begin(slow);

    switch (by) {
      case "form" -> expect(201, send(form(path, CONTENT)));
      case "tus" -> {
        String upload = create(creation(path, CONTENT.length));
        finishAndCheck(upload, CONTENT, 0);
        expect(204, send(tus("DELETE", upload)));
      }
      default -> services.owners().tokens().revoke(token.id());
    }
    slow.send("--the-boundary--\r\n").finish();
    thread.join();

    expect(410, code, slow);
    assertEquals(pins, cluster.pinned().size());
  }

  @Test
  void creation_withinTheLimit_succeedsOnceAndOutlivesTheUrl() throws IOException {
    String path = path();
    assertEquals("1000", header(send(new MemoryTransport("OPTIONS", path)), "Tus-Max-Size"));
    expect(413, "upload_too_large", send(creation(path, 1_001)));
    String upload = create(creation(path, 1_000));
    expect(410, "upload_url_used", send(creation(path, 1_000)));

    cluster.pass(Duration.ofHours(1));
    cluster.live("peer-1", "ipfs-1");
    uploads.sweepRecords();
    finishAndCheck(upload, CONTENT, 0);
  }

  @Test
  void url_alteredExpiredOrRevoked_isRejected() {
    String expiring = path();
    expect(404, "upload_not_found", send(form(altered(expiring), CONTENT)));
    expect(404, "upload_not_found", send(form(expiring.replaceFirst("-1", "-2"), CONTENT)));
    cluster.pass(Duration.ofMinutes(10));
    uploads.sweepRecords();
    assertEquals(Map.of(), RecordKind.UPLOAD_URLS.list(cluster.registry, "", 1));
    expect(410, "upload_expired", send(creation(expiring, 1)));

    String revoked = path();
    services.owners().tokens().revoke(token.id());
    expect(410, "upload_expired", send(form(revoked, CONTENT)));
    assertEquals(List.of(), cluster.pinned());
  }
}
