package dev.pinfold.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ThreadsTest {

  @Test
  void aLoopRestartsAfterAnExceptionButNotAfterAnError() {
    List<String> reported = new CopyOnWriteArrayList<>();
    Runnable loop =
        () -> {
          if (reported.isEmpty()) {
            throw new IllegalStateException("first");
          }
          throw new StackOverflowError("second");
        };

    Threads.join(
        Thread.ofPlatform()
            .uncaughtExceptionHandler((_, e) -> reported.add(e.getMessage()))
            .start(Threads.restarting(loop)));

    assertEquals(List.of("first", "second"), reported);
  }

  @Test
  void anInterruptCancelsOnlyInsideAScope() {
    Cancellation.scope(Cancellation::check);
    Thread.currentThread().interrupt();
    try {
      Cancellation.check();
      ProblemException thrown =
          assertThrows(ProblemException.class, () -> Cancellation.scope(Cancellation::check));
      assertEquals(Problem.Kind.CANCELLED, thrown.problem().kind());
    } finally {
      assertTrue(Thread.interrupted());
    }
  }
}
