package dev.pinfold.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// The classes that [RunnerTest] gives to the runner.
final class Samples {
  private Samples() {}

  static class TaggedTest {
    @Test
    void untagged() {
      assertEquals("10m", System.getProperty("junit.jupiter.execution.timeout.default"));
    }

    @Test
    @Tag("kills")
    @Tag("feeds")
    @Tag("soak")
    void tagged() {
      System.out.println("soak=" + Boolean.getBoolean("tests.soak"));
    }

    @Test
    @Tag("kills")
    @Tag("long")
    void takesHours() {}
  }

  static class FailingTest {
    @Test
    void fails() {
      throw new AssertionError("two\nlines");
    }

    @TestFactory
    List<DynamicTest> generatesNothing() {
      return List.of();
    }
  }

  static class FailingSetupTest extends FailingTest {
    @BeforeAll
    static void setUp() {
      fail("no server");
    }
  }

  static class SkippingTest {
    @Test
    void aborted() {
      abort("a program is missing");
    }

    @Test
    @Disabled("not applicable")
    void disabled() {}
  }

  static class ExitingTest {
    @Test
    void exits() {
      Runtime.getRuntime().halt(0);
    }
  }

  static class HangingTest {
    @Test
    void hangs() {
      new Semaphore(0).acquireUninterruptibly();
    }
  }

  static class SlowTest {
    @RepeatedTest(150)
    void waits() throws InterruptedException {
      Thread.sleep(50);
    }
  }

  @Tag("alone")
  static class WholeMachineTest {
    @Test
    void outlastsOtherClasses() throws InterruptedException {
      Thread.sleep(2_000);
    }
  }

  static class EmptyTest {}
}
