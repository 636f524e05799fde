package dev.pinfold.http.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Query;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Rfc3339;
import java.io.ByteArrayInputStream;
import java.time.Instant;

/// The parsers of requests and pin lists accept or reject any input, never with an internal error.
class InputFuzzTest {

  private static final String CID = "bafkreifllkuxa5geksqggicx44ccedm2mz4px53tucsya36atoaxhmdtbe";

  private static void attempt(Runnable parsing) {
    try {
      parsing.run();
    } catch (ProblemException e) {
      assertFalse(e.problem().kind().isDefect(), e::toString);
    } catch (FailureException e) {
      assertTrue(e.failure().status() < 500, e::toString);
    }
  }

  /// `@` stands for a valid CID, which the fuzzer could not guess.
  @FuzzTest
  void pinList(byte[] bytes) {
    byte[] file = new String(bytes, UTF_8).replace("@", CID).getBytes(UTF_8);
    ClusterLine cluster = new ClusterLine(ClusterLine.Overrides.NONE, () -> Instant.EPOCH);
    attempt(
        () -> {
          try (PinLists lists = new PinLists(new ByteArrayInputStream(file), cluster, null)) {
            for (PinLists.Entry entry = lists.next(); entry != null; entry = lists.next()) {
              assertTrue(entry.reading().get().line() >= 1);
            }
          }
        });
  }

  @FuzzTest
  void requestValues(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    attempt(() -> Json.parse(bytes));
    attempt(() -> Query.parse(text));
    attempt(() -> Cid.parse(text));
    attempt(() -> Rfc3339.parse(text));
  }
}
