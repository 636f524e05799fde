package dev.pinfold.node.part;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TaskStatus;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.metrics.ScrapeBuilder;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the components that the server can run without, such as the backup or a feed. Each starts
/// on its own thread. A failure raises the alert `not_started`, and the start is retried.
///
/// Thread-safe.
public final class Components implements MultiCollector {

  private static final Logger LOG = LoggerFactory.getLogger(Components.class);

  private static final Duration RETRY_MIN = Duration.ofSeconds(1);
  private static final Duration RETRY_MAX = Duration.ofSeconds(30);

  /// How long a shutdown waits for an attempt that ignores interrupts, as on a hung network share.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final List<Component<?>> all = new CopyOnWriteArrayList<>();

  /// Starts a component in the background.
  /// @param source the [Alert#source] of its alert
  /// @param subject the [Alert#subject] of its alert
  /// @param start starts the component, and registers everything that must be stopped
  /// @param closing stops the component, or the attempts to start it
  public <T> Component<T> start(
      String source, String subject, Function<Closing, T> start, Closing closing) {
    Component<T> component = new Component<>(source, subject, start);
    all.add(component);
    closing.add(source, component::close);
    component.task.start();
    return component;
  }

  /// Waits for the first attempts, so that healthy components serve the first request.
  public void awaitFirstAttempts(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      for (Component<?> component : all) {
        boolean _ = component.attempted.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns an alert for each component whose last attempt to start failed.
  public List<Alert> alerts() {
    return all.stream()
        .flatMap(
            one ->
                Stream.ofNullable(one.failure)
                    .map(why -> new Alert(one.source, "not_started", one.subject, why)))
        .toList();
  }

  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauge(
        "pinfold_components_failed",
        "Number of optional components, such as the backup or a feed, that failed to start.",
        alerts().size());
    return scrape.build();
  }

  /// A component that is running, or is still being started.
  public static final class Component<T> {
    private final String source;
    private final String subject;
    private final Function<Closing, T> start;
    private final PeriodicTask task;
    private final Backoff backoff = new Backoff(RETRY_MIN, RETRY_MAX);
    private final CountDownLatch attempted = new CountDownLatch(1);
    private final Closing started = new Closing();
    private volatile @Nullable T running;
    private volatile @Nullable String failure;
    private boolean closed;

    private Component(String source, String subject, Function<Closing, T> start) {
      this.source = source;
      this.subject = subject;
      this.start = start;
      this.task = new PeriodicTask("start-" + source, this::attempt, this::failed);
    }

    /// Returns the component, or null until it has started.
    public @Nullable T get() {
      return running;
    }

    /// Returns why the last attempt to start failed, or null if none has or one has succeeded.
    public @Nullable String failure() {
      return failure;
    }

    private Duration attempt() {
      running =
          Closing.orClosed(
              closing -> {
                T component = start.apply(closing);
                keep(closing);
                return component;
              });
      if (failure != null) {
        LOG.atInfo().addKeyValue("subject", subject).log("{}: started after a failure", source);
      }
      failure = null;
      attempted.countDown();
      task.stop();
      return Duration.ZERO;
    }

    private synchronized void keep(Closing closing) {
      started.add(source, closing::run);
      if (closed) {
        started.run();
      }
    }

    private Duration failed(Exception e) {
      String why = TaskStatus.reason(e);
      if (!why.equals(failure) && !task.isStopped()) {
        LOG.atWarn()
            .addKeyValue("subject", subject)
            .setCause(e instanceof ProblemException ? null : e)
            .log("{}: failed to start and will be retried: {}", source, why);
      }
      failure = why;
      attempted.countDown();
      return backoff.next();
    }

    private void close() {
      task.cancel();
      task.join(STOP_TIMEOUT);
      synchronized (this) {
        closed = true;
        started.run();
      }
    }
  }
}
