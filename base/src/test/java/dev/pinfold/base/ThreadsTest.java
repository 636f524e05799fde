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
  void anInterruptCancelsOnlyInsideAnOperation() {
    Operation.interruptible().execute(Operation::check);
    Thread.currentThread().interrupt();
    try {
      Operation.check();
      ProblemException thrown =
          assertThrows(
              ProblemException.class, () -> Operation.interruptible().execute(Operation::check));
      assertEquals(Problem.Kind.CANCELLED, thrown.problem().kind());
    } finally {
      assertTrue(Thread.interrupted());
    }
  }
}
