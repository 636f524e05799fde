package dev.pinfold.runner;

import dev.pinfold.runner.Result.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Collects the result of one class, and prints each test's duration and stack trace to its log.
final class ResultListener implements TestExecutionListener {
  /// Matches the line that is printed after each test.
  static final Pattern FINISHED = Pattern.compile("^--- [A-Z]+ \\d+ ms ");

  private static final int LINE_MAX = 300;

  private final String simpleName;
  private final Duration cpuBefore = CpuTime.used();
  private final List<Finding> failures = new ArrayList<>();
  private final List<Finding> skips = new ArrayList<>();
  private final Map<TestIdentifier, Long> startNanos = new HashMap<>();
  private final Set<String> parents = new HashSet<>();
  private int passed;

  ResultListener(String className) {
    simpleName = className.substring(className.lastIndexOf('.') + 1);
  }

  @Override
  public synchronized void executionSkipped(TestIdentifier test, String reason) {
    test.getParentId().ifPresent(parents::add);
    skips.add(new Finding(name(test), oneLine(reason)));
  }

  @Override
  public synchronized void executionStarted(TestIdentifier test) {
    test.getParentId().ifPresent(parents::add);
    startNanos.put(test, System.nanoTime());
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Long start = startNanos.remove(test);
    if (test.isTest() && start != null) {
      System.out.printf(
          "--- %s %d ms %s%n",
          result.getStatus(), (System.nanoTime() - start) / 1_000_000, name(test));
    }
    switch (result.getStatus()) {
      case SUCCESSFUL -> {
        if (test.isTest()) {
          passed++;
        } else if (test.getParentId().isPresent() && !parents.contains(test.getUniqueId())) {
          failures.add(new Finding(name(test), "generated no tests"));
        }
      }
      case ABORTED ->
          skips.add(
              new Finding(
                  name(test),
                  oneLine(result.getThrowable().map(Throwable::getMessage).orElse("aborted"))));
      case FAILED -> {
        result.getThrowable().ifPresent(cause -> cause.printStackTrace(System.out));
        failures.add(
            new Finding(
                name(test),
                oneLine(result.getThrowable().map(Throwable::toString).orElse("failed"))));
      }
    }
  }

  synchronized Result result() {
    Duration cpu = CpuTime.used().minus(cpuBefore);
    Result result = new Result(passed, failures, skips, cpu.isNegative() ? Duration.ZERO : cpu);
    return result.tests() == 0 ? Result.failure(simpleName, "has no tests") : result;
  }

  private String name(TestIdentifier test) {
    if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
      return simpleName;
    }
    boolean generated = test.getUniqueIdObject().getLastSegment().getValue().startsWith("#");
    return simpleName
        + "#"
        + method.getMethodName()
        + (generated ? " " + oneLine(test.getDisplayName()) : "");
  }

  private static String oneLine(String text) {
    return text.substring(0, Math.min(text.length(), LINE_MAX))
        .replaceAll("[\\s\\p{C}]+", " ")
        .strip();
  }
}
