package dev.pinfold.http.uploads;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks large uploads, which the daemon stores while their bytes arrive.
@Tag("daemons")
class EarlyStoreTest extends UploadFixture {
  private static final Poll POLL = Poll.every(50, Duration.ofSeconds(60));
  private static final byte[] CONTENT = random(5 << 20);
  private static final int SENT = CONTENT.length - 1_000;
  private static final String HEAD =
      "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\n";
  private static final String TAIL = "\r\n--b--\r\n";

  /// What happens while the client pauses.
  enum Incident {
    NOTHING,
    COLLECTION,
    DAEMON_RESTART;

    void occur() throws IOException {
      if (this == COLLECTION) {
        kubo.run("repo", "gc");
      } else if (this == DAEMON_RESTART) {
        kubo.kill();
        kubo.restart();
      }
    }
  }

  private static boolean isAdding() throws IOException {
    return kubo.run("diag", "cmds").lines().anyMatch(line -> line.matches("add\\s+true.*"));
  }

  private static MemoryTransport unfinishedForm() {
    int length = HEAD.length() + CONTENT.length + TAIL.length();
    return new MemoryTransport(
            "POST", "/v1/uploads", "Content-Type", "multipart/form-data; boundary=b")
        .with("Content-Length", Integer.toString(length))
        .send(HEAD.getBytes(US_ASCII))
        .send(Arrays.copyOf(CONTENT, SENT));
  }

  private String unfinishedUpload() throws Exception {
    String upload = create(CONTENT.length);
    expect(204, send(patch(upload, CONTENT, 0, SENT).finish()));
    POLL.until("the daemon stores the upload", EarlyStoreTest::isAdding);
    return upload;
  }

  @ParameterizedTest
  @EnumSource
  void form_incidentBeforeTheLastBytes_isPinnedWhole(Incident incident) throws Exception {
    MemoryTransport form = unfinishedForm();
    Thread request = sendInBackground(form);
    POLL.until("the daemon stores the upload", EarlyStoreTest::isAdding);
    incident.occur();
    assertEquals(List.of(), cluster.pinned());

    form.send(Arrays.copyOfRange(CONTENT, SENT, CONTENT.length)).send(TAIL).finish();
    request.join();

    expect(201, form);
    assertEquals(kubo.pins(), cluster.pinned());
    assertArrayEquals(CONTENT, kubo.pipe(new byte[0], "cat", cluster.pinned().getFirst()));
  }

  @ParameterizedTest
  @EnumSource
  void patch_incidentBeforeTheLastBytes_isPinnedWhole(Incident incident) throws Exception {
    String upload = unfinishedUpload();
    incident.occur();
    assertEquals(List.of(), cluster.pinned());

    finishAndCheck(upload, CONTENT, SENT);
    assertEquals(List.of(), partFiles());
  }

  @Test
  void form_clientDisconnects_endsTheCallAndPinsNothing() throws Exception {
    MemoryTransport form = unfinishedForm();
    Thread request = sendInBackground(form);
    POLL.until("the daemon stores the upload", EarlyStoreTest::isAdding);

    form.leave();
    request.join();

    POLL.until("the call has ended", () -> !isAdding());
    assertEquals(List.of(), kubo.pins());
    assertEquals(List.of(), cluster.pinned());
  }

  @Test
  void form_largerThanTheQuota_sendsNothingToTheDaemon() throws Exception {
    services.byteQuotas().set(alice, 4 << 20);
    String size = kubo.run("stats", "repo", "--size-only");
    expect(403, "quota_exceeded", send(unfinishedForm()));
    assertEquals(size, kubo.run("stats", "repo", "--size-only"));
  }

  @Test
  void delete_duringTheUpload_endsTheCallAndPinsNothing() throws Exception {
    expect(204, send(tus("DELETE", unfinishedUpload()).finish()));

    POLL.until("the call has ended", () -> !isAdding());
    assertEquals(List.of(), cluster.pinned());
    assertEquals(List.of(), partFiles());
  }

  @Test
  void patch_deniedContent_isRejectedAfterTheLastByte() throws Exception {
    String upload = unfinishedUpload();
    deny(_ -> true);

    expect(400, "cid_denied", sendRest(upload, CONTENT, SENT));
    assertFalse(isAdding());
    assertEquals(List.of(), kubo.pins());
  }
}
