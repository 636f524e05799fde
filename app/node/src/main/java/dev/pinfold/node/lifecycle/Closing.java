package dev.pinfold.node.lifecycle;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes resources in reverse order of registration. Each is closed once, even if another fails.
/// Not thread-safe.
public final class Closing {

  private static final Logger LOG = LoggerFactory.getLogger(Closing.class);

  private final Deque<Step> steps = new ArrayDeque<>();

  private record Step(String name, Runnable close) {}

  /// Registers a resource to close.
  public void add(String name, Runnable close) {
    steps.push(new Step(name, close));
  }

  /// Runs `start`. If it throws, closes the resources that it registered.
  public static <T> T orClosed(Function<Closing, T> start) {
    Closing closing = new Closing();
    try {
      return start.apply(closing);
    } catch (RuntimeException e) {
      try {
        closing.run();
      } catch (RuntimeException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
  }

  /// Closes all registered resources.
  /// @throws RuntimeException the first failure, with later ones attached as suppressed
  public void run() {
    @Nullable RuntimeException first = null;
    for (Step step = steps.poll(); step != null; step = steps.poll()) {
      try {
        step.close().run();
      } catch (RuntimeException e) {
        // Later failures usually follow from the first, so only its stack trace is logged.
        LOG.atError()
            .setCause(first == null ? e : null)
            .addKeyValue("part", step.name())
            .addKeyValue("reason", e.getMessage())
            .log("failed to close a component");
        if (first == null) {
          first = e;
        } else {
          first.addSuppressed(e);
        }
      }
    }
    if (first != null) {
      throw first;
    }
  }
}
