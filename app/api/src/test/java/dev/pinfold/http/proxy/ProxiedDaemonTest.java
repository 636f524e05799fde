package dev.pinfold.http.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Request;
import dev.pinfold.http.proxy.ProxiedDaemon.Answer;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Requests and responses that are forwarded to and from Kubo unchanged.
@Timeout(180)
final class ProxiedDaemonTest {

  private static Kubo kubo;
  private static ProxiedDaemon daemon;

  @BeforeAll
  static void start() throws IOException {
    kubo = Kubo.start();
    daemon = new ProxiedDaemon(kubo.api());
  }

  @AfterAll
  static void stop() throws IOException {
    if (kubo != null) {
      daemon.close();
      kubo.close();
    }
  }

  private static String rest(Answer answer) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] part = new byte[100];
    for (int length = answer.read(part); length >= 0; length = answer.read(part)) {
      body.write(part, 0, length);
    }
    return body.toString(UTF_8);
  }

  @Test
  void bothBodiesAreForwardedAndTheTrailerIsKept() throws IOException {
    String content = "x".repeat(16 << 20);
    String form =
        "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\n"
            + content
            + "\r\n--b--\r\n";
    try (Answer answer =
        daemon.call(
            new Request("POST", "/api/v0/add?to-files=%2Fr%C3%A9seau%2Fa")
                .with("Content-Type", "multipart/form-data; boundary=b")
                .body(new ByteArrayInputStream(form.getBytes(UTF_8)), -1),
            () -> true)) {
      assertEquals(200, answer.status());
      assertTrue(rest(answer).contains(kubo.add(content.getBytes(UTF_8), "--only-hash")));
      assertTrue(answer.streamError().contains("\"/réseau\" does not exist"), answer::streamError);
    }
  }

  @Test
  void errorStatusIsAnOrdinaryResponse() {
    try (Answer answer = daemon.call(new Request("POST", "/api/v0/nothing"), () -> true)) {
      assertEquals(404, answer.status());
      assertEquals("404 page not found", rest(answer).strip());
    }
  }

  @Test
  void callIsCancelledAtTheDaemonWhenTheClientLeaves() throws Exception {
    String missing = kubo.add("missing".getBytes(UTF_8), "--only-hash");
    ProblemException beforeHeaders =
        assertThrows(
            ProblemException.class,
            () -> daemon.call(new Request("POST", "/api/v0/cat?arg=" + missing), () -> false));
    assertEquals("daemon_call_cancelled", beforeHeaders.problem().code());
    while (!kubo.run("bitswap", "wantlist").isEmpty()) {
      Thread.sleep(50);
    }

    AtomicBoolean wanted = new AtomicBoolean(true);
    String pin = "/api/v0/pin/add?progress=true&arg=" + missing;
    try (Answer answer = daemon.call(new Request("POST", pin), wanted::get)) {
      wanted.set(false);
      kubo.freeze(true);
      ProblemException inBody = assertThrows(ProblemException.class, () -> rest(answer));
      assertEquals("daemon_call_cancelled", inBody.problem().code());
    } finally {
      kubo.freeze(false);
    }
  }

  @Test
  void daemonThatIsDownIsUnreachable() throws IOException {
    try (ProxiedDaemon nowhere =
        new ProxiedDaemon(URI.create("http://127.0.0.1:" + Ports.free()))) {
      ProblemException problem =
          assertThrows(
              ProblemException.class,
              () -> nowhere.call(new Request("POST", "/api/v0/id"), () -> true));
      assertEquals("daemon_unreachable", problem.problem().code());
    }
  }
}
