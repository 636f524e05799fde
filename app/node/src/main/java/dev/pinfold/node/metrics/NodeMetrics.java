package dev.pinfold.node.metrics;

import dev.pinfold.cql.session.Health;
import dev.pinfold.http.admin.Metrics;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmClassLoadingMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmCompilationMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryPoolAllocationMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmNativeMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The Prometheus registry of this process.
/// Thread-safe.
public final class NodeMetrics {

  private static final double[] SECONDS = {
    0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60
  };

  /// Other methods share one label value, because clients could otherwise create unlimited series.
  private static final Set<String> METHODS =
      Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final ExpositionFormats formats = ExpositionFormats.init();
  private final StoreMetrics store = new StoreMetrics(registry);
  private final Histogram requests;
  private final Counter bytesSent;
  private final Map<Class<?>, MultiCollector> offered = new HashMap<>();

  public NodeMetrics() {
    requests =
        Histogram.builder()
            .name("pinfold_http_request_seconds")
            .help(
                "HTTP request latency in seconds, from the request headers to the last response"
                    + " byte.")
            .unit(Unit.SECONDS)
            .labelNames("api", "method", "route", "status")
            .classicOnly()
            .classicUpperBounds(SECONDS)
            .withoutExemplars()
            .register(registry);
    bytesSent =
        Counter.builder()
            .name("pinfold_http_sent_bytes_total")
            .help("HTTP response body bytes sent.")
            .unit(Unit.BYTES)
            .labelNames("api")
            .withoutExemplars()
            .register(registry);
    registerJvmMetrics();
  }

  /// Registers what `JvmMetrics` does, but the native memory metrics only if the JVM tracks native
  /// memory. They start JMX and the flight recorder, which takes a tenth of the startup time.
  private void registerJvmMetrics() {
    JvmThreadsMetrics.builder().register(registry);
    JvmBufferPoolMetrics.builder().register(registry);
    JvmClassLoadingMetrics.builder().register(registry);
    JvmCompilationMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmMemoryPoolAllocationMetrics.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmRuntimeInfoMetric.builder().register(registry);
    ProcessMetrics.builder().register(registry);
    if (ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .anyMatch(option -> option.startsWith("-XX:NativeMemoryTracking="))) {
      JvmNativeMemoryMetrics.builder().register(registry);
    }
  }

  /// Returns the metrics that a [MeteredPinStore] records.
  public StoreMetrics store() {
    return store;
  }

  /// Registers the CQL metrics.
  /// @param health called on each scrape; must not block
  public CqlMetrics cql(Supplier<Health> health) {
    return new CqlMetrics(registry, health);
  }

  /// Registers a collector. It replaces one of the same class from an earlier leader term, which
  /// may still be shutting down.
  /// @return an action that unregisters it
  public synchronized Runnable offer(MultiCollector collector) {
    MultiCollector earlier = offered.put(collector.getClass(), collector);
    if (earlier != null) {
      registry.unregister(earlier);
    }
    registry.register(collector);
    return () -> withdraw(collector);
  }

  private synchronized void withdraw(MultiCollector collector) {
    if (offered.remove(collector.getClass(), collector)) {
      registry.unregister(collector);
    }
  }

  /// Records a completed request.
  /// @param route the matched route pattern; empty if no route matched
  public void request(String api, String method, String route, int status, long nanos, long bytes) {
    String known = METHODS.contains(method) ? method : "other";
    requests.labelValues(api, known, route, Integer.toString(status)).observe(nanos / 1e9);
    bytesSent.labelValues(api).inc(bytes);
  }

  /// Registers the metrics of pins, peers, owners and store migration.
  /// @return an action that unregisters them; run it before closing the arguments
  public Runnable watch(PinStore pins, Peers peers, Owners owners, Mover mover) {
    return offer(new PinMetrics(pins, peers, owners, mover, store));
  }

  /// Collects and encodes all metrics.
  /// @param accept the value of the `Accept` header; null if absent
  public synchronized Metrics.Scrape scrape(@Nullable String accept) {
    ExpositionFormatWriter writer = formats.findWriter(accept);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      writer.write(bytes, registry.scrape());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Metrics.Scrape(bytes.toByteArray(), writer.getContentType());
  }
}
