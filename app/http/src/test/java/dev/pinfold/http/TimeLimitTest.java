package dev.pinfold.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.error.ErrorShape;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class TimeLimitTest {

  private static final Api API =
      Api.named("test")
          .router(
              new TestRoutes()
                  .get("/slow", _ -> waitForNothing())
                  .get("/quick", exchange -> exchange.empty(204))
                  .build())
          .errors(ErrorShape.cluster())
          .authenticator(new OpenAccess(new Principal("default")))
          .build();

  private static void waitForNothing() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, "interrupted", "The wait was ended."), e);
    }
  }

  private static MemoryTransport ask(String path, String seconds) {
    MemoryTransport transport =
        new MemoryTransport("GET", path, "X-Request-Timeout", seconds).finish();
    API.handle(transport);
    return transport;
  }

  @Test
  void whatTakesLongerIsGivenUp() {
    MemoryTransport answer = ask("/slow", "0.05");
    assertEquals(504, answer.status());
    assertTrue(answer.body().contains("The request timeout expired"), answer.body());
    assertFalse(Thread.currentThread().isInterrupted());
  }

  @Test
  void whatIsQuickerIsAnswered() {
    assertEquals(204, ask("/quick", "60").status());
  }

  @Test
  void aLimitThatIsNoneIsRefused() {
    for (String wrong : new String[] {"0", "-1", "soon", "1e9", "86401"}) {
      assertEquals(400, ask("/quick", wrong).status(), wrong);
    }
  }
}
