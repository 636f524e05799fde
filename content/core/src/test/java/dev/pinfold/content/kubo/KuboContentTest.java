package dev.pinfold.content.kubo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Poll;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/// Uploads and path resolution against Kubo, including failures in the middle of a call.
final class KuboContentTest {

  private static final String TYPE = "multipart/form-data; boundary=b";
  private static final String HEAD =
      "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\n";
  private static final String END = "\r\n--b--\r\n";

  private static Kubo kubo;

  private final List<String> lines = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {
    kubo = Kubo.start();
  }

  @AfterAll
  static void stop() throws IOException {
    if (kubo != null) {
      kubo.close();
    }
  }

  private void add(Kubo daemon, KuboTimeouts timeouts, String query, InputStream body) {
    try (KuboClient client = new KuboClient(daemon.api(), timeouts)) {
      client.content().store("add", query, TYPE, body, line -> lines.add(new String(line, UTF_8)));
    }
  }

  private ProblemException failure(Kubo daemon, String query, InputStream body) {
    return assertThrows(
        ProblemException.class, () -> add(daemon, KuboTimeouts.DEFAULT, query, body));
  }

  private static InputStream text(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  private static InputStream file(InputStream content) {
    return new SequenceInputStream(
        Collections.enumeration(List.of(text(HEAD), content, text(END))));
  }

  private static InputStream endless() {
    return new InputStream() {
      @Override
      public int read() {
        return 'x';
      }
    };
  }

  @Test
  void largeBodyArrivesIntactWithProgress() throws IOException {
    byte[] content = new byte[3_000_000];
    new SplittableRandom(3).nextBytes(content);
    add(kubo, KuboTimeouts.DEFAULT, "progress=true", file(new ByteArrayInputStream(content)));
    assertTrue(lines.getFirst().contains("\"Bytes\""), lines::toString);
    assertTrue(lines.getLast().contains(kubo.add(content, "--only-hash")), lines::toString);
  }

  @Test
  void errorInTheTrailerFailsTheCall() {
    ProblemException failure = failure(kubo, "", text(HEAD + "truncated"));
    assertEquals("multipart: NextPart: EOF", DaemonProblem.text(failure));
    assertEquals(Kind.INVALID, failure.problem().kind());
    assertEquals(1, lines.size());
  }

  /// Repeated, because the daemon's connection reset overtakes its response only sometimes.
  @RepeatedTest(30)
  void rejectionBeforeTheEndOfTheBodyIsReported() {
    ProblemException failure = failure(kubo, "hash=nonsense", file(endless()));
    assertEquals("unrecognized hash function: \"nonsense\"", DaemonProblem.text(failure));
    assertEquals(Kind.INVALID, failure.problem().kind());
  }

  @Test
  void brokenRepositoryIsTheDaemonsFault() throws IOException {
    try (Kubo broken = Kubo.start()) {
      Disk.deleteTree(broken.repository().resolve("blocks"));
      ProblemException failure = failure(broken, "", file(text("content")));
      assertEquals(ErrorCodes.DAEMON_FAILED, failure.problem().code());
      assertEquals(Kind.UNAVAILABLE, failure.problem().kind(), () -> DaemonProblem.text(failure));
    }
  }

  @Test
  @SuppressWarnings("InputStreamSlowMultibyteRead") // Speed is irrelevant here.
  void clientThatDisconnectsIsNotBlamedOnTheDaemon() {
    InputStream broken =
        new InputStream() {
          private int left = 1_000;

          @Override
          public int read() throws IOException {
            if (left-- <= 0) {
              throw new IOException("the sender is gone");
            }
            return 'x';
          }

          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            bytes[offset] = (byte) read();
            return 1;
          }
        };
    ProblemException failure = failure(kubo, "", file(broken));
    assertEquals("upload_incomplete", failure.problem().code());
    assertEquals(Kind.INVALID, failure.problem().kind());
  }

  @Test
  void timeoutAppliesToAStalledDaemonButNotToASlowClient() throws IOException {
    KuboTimeouts hasty = KuboTimeouts.DEFAULT.withCall(Duration.ofSeconds(3));
    InputStream slow =
        new InputStream() {
          private int left = 40;

          @Override
          public int read() {
            LockSupport.parkNanos(100_000_000);
            return left-- <= 0 ? -1 : 'x';
          }

          @Override
          public int read(byte[] bytes, int offset, int length) {
            int next = read();
            bytes[offset] = (byte) next;
            return next < 0 ? -1 : 1;
          }
        };
    add(kubo, hasty, "", file(slow));
    assertEquals(1, lines.size());

    kubo.freeze(true);
    try {
      ProblemException failure =
          assertThrows(ProblemException.class, () -> add(kubo, hasty, "", file(endless())));
      assertEquals(ErrorCodes.DAEMON_TIMEOUT, failure.problem().code());
    } finally {
      kubo.freeze(false);
    }
  }

  @Test
  void pathsResolveAndMissingOnesAreTheClientsMistake() throws IOException {
    byte[] content = "a path".getBytes(UTF_8);
    String folder = kubo.add(content, "-w", "--stdin-name=a");
    try (KuboClient client = new KuboClient(kubo.api(), KuboTimeouts.DEFAULT)) {
      assertEquals(folder, client.content().resolve("/ipfs/" + folder));
      assertEquals(kubo.add(content), client.content().resolve("/ipfs/" + folder + "/a"));
      for (String missing : List.of("b", "a/b", "not pinned", "timed out", "no space left")) {
        ProblemException failure =
            assertThrows(
                ProblemException.class,
                () -> client.content().resolve("/ipfs/" + folder + "/" + missing));
        assertEquals(Kind.INVALID, failure.problem().kind(), missing);
      }
    }
  }

  @Test
  void size_ofTheEmptyBlock_isZero() throws IOException {
    String empty = kubo.add(new byte[0], "--cid-version=1");
    try (KuboClient client = new KuboClient(kubo.api(), KuboTimeouts.DEFAULT)) {
      assertEquals(0, client.content().measure(empty, _ -> {}));
      assertEquals(0, client.pinSize(empty, true));
    }
  }

  @Test
  void resolve_whenNoLongerWanted_endsAtTheDaemon() throws Exception {
    String missing = kubo.add("nowhere".getBytes(UTF_8), "--only-hash");
    AtomicBoolean wanted = new AtomicBoolean(true);
    try (KuboClient client = new KuboClient(kubo.api(), KuboTimeouts.DEFAULT)) {
      FutureTask<ProblemException> call =
          new FutureTask<>(
              () ->
                  assertThrows(
                      ProblemException.class,
                      () -> client.content(wanted::get).resolve("/ipfs/" + missing + "/a")));
      Thread.ofPlatform().start(call);
      Poll.every(50, Duration.ofMinutes(1))
          .until("the daemon searches", () -> kubo.run("bitswap", "wantlist").contains(missing));
      wanted.set(false);
      assertEquals(ErrorCodes.DAEMON_CALL_CANCELLED, call.get().problem().code());
      Poll.every(50, Duration.ofMinutes(1))
          .until("the search ends", () -> kubo.run("bitswap", "wantlist").isEmpty());
    }
  }

  @Test
  void localPinDoesNotWaitForMissingBlocks() throws IOException {
    String missing = kubo.add("missing".getBytes(UTF_8), "--only-hash");
    try (KuboClient client = new KuboClient(kubo.api(), KuboTimeouts.DEFAULT)) {
      ProblemException failure =
          assertThrows(ProblemException.class, () -> client.content().pinLocal(missing, "name"));
      assertEquals(ErrorCodes.DAEMON_FAILED, failure.problem().code());
      assertFalse(kubo.isPinned(missing));
    }
  }
}
