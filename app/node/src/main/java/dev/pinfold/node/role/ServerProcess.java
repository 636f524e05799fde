package dev.pinfold.node.role;

import dev.pinfold.base.TaskBoard;
import dev.pinfold.console.Console;
import dev.pinfold.http.AccessLog;
import dev.pinfold.http.RequestObserver;
import dev.pinfold.http.admin.LocalResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.lifecycle.Readiness;
import dev.pinfold.node.listen.Apis;
import dev.pinfold.node.log.LineFile;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.metrics.ResourceMetrics;
import dev.pinfold.node.metrics.TaskMetrics;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The components that live as long as the process and are shared by all of its roles.
///
/// @param startup delays readiness until the components that start after the APIs are running
public record ServerProcess(
    NodeConfig config,
    Clock clock,
    NodeMetrics metrics,
    RequestObserver observer,
    Apis.Budgets budgets,
    Readiness startup,
    CertificateMonitor certificates,
    TaskBoard tasks) {

  /// Creates the metrics, opens the access log and starts monitoring the certificates.
  public static ServerProcess start(NodeConfig config, Closing closing) {
    Path accessFile = config.log().access();
    LineFile access = accessFile == null ? null : LineFile.open(accessFile);
    if (access != null) {
      closing.add("access log", access::close);
    }
    Clock clock = Clock.systemUTC();
    NodeMetrics metrics = new NodeMetrics();
    closing.add("resource metrics", metrics.offer(new ResourceMetrics(config.data())));
    CertificateMonitor certificates = CertificateMonitor.start(config, clock, closing);
    closing.add("certificate metrics", metrics.offer(certificates));
    TaskBoard tasks = TaskBoard.current();
    closing.add("task metrics", metrics.offer(new TaskMetrics(tasks)));
    return new ServerProcess(
        config,
        clock,
        metrics,
        observer(metrics, access, clock),
        new Apis.Budgets(),
        new Readiness(),
        certificates,
        tasks);
  }

  /// Returns an observer that records request metrics and, if enabled, writes the access log.
  private static RequestObserver observer(
      NodeMetrics metrics, @Nullable LineFile access, Clock clock) {
    RequestObserver counting =
        request ->
            metrics.request(
                request.api(),
                request.method(),
                request.route(),
                request.status(),
                request.nanos(),
                request.bytesSent());
    if (access == null) {
      return counting;
    }
    AccessLog log = new AccessLog(clock, access::write);
    return request -> {
      counting.handled(request);
      log.handled(request);
    };
  }

  /// Returns the handlers for health checks, metrics and the console.
  public LocalResource front(Readiness readiness) {
    return new LocalResource(
        () -> reasons(readiness),
        readiness::shardsReason,
        metrics::scrape,
        tasks,
        new Console(config.ipfs().gatewayUrl()));
  }

  private List<String> reasons(Readiness readiness) {
    return Stream.of(startup, readiness)
        .flatMap(each -> each.reasons().entrySet().stream())
        .map(reason -> reason.getKey() + ": " + reason.getValue())
        .toList();
  }
}
