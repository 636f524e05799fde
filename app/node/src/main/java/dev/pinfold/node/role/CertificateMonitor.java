package dev.pinfold.node.role;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.CertificateStatus;
import dev.pinfold.base.tls.ReloadingKeyManager;
import dev.pinfold.base.tls.ReloadingTrustManager;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.node.config.CertificateFiles;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.TlsConfig;
import dev.pinfold.node.doctor.CertificateCheck;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.replication.link.MutualTls;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exports the expiry of the certificates that this process uses, and raises alerts for them.
///
/// Thread-safe.
public final class CertificateMonitor implements MultiCollector {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final String UNUSABLE = "certificate_unusable";

  /// @param expiries epoch seconds, by file and type
  private record Result(Map<List<String>, Long> expiries, Set<Alert> alerts) {}

  private volatile CertificateFiles files;
  private final Clock clock;

  // These references keep the last usable certificates loaded while no connection uses them.
  private final Map<TlsConfig, ReloadingKeyManager> keys = new ConcurrentHashMap<>();
  private final Map<Path, ReloadingTrustManager> trust = new ConcurrentHashMap<>();

  private volatile Result result = new Result(Map.of(), Set.of());

  private CertificateMonitor(CertificateFiles files, Clock clock) {
    this.files = files;
    this.clock = clock;
  }

  static CertificateMonitor start(NodeConfig config, Clock clock, Closing closing) {
    CertificateFiles files = CertificateFiles.of(config);
    CertificateMonitor monitor = new CertificateMonitor(files, clock);
    if (!files.identities().isEmpty() || !files.authorities().isEmpty()) {
      monitor.check();
      PeriodicTask task = PeriodicTask.every("certificates", INTERVAL, monitor::check);
      closing.add("certificate monitor", task::stop);
      task.startAfter(INTERVAL);
    }
    return monitor;
  }

  /// Replaces the monitored files after a configuration reload, and checks them.
  public void watch(CertificateFiles inUse) {
    files = inUse;
    check();
  }

  /// Reloads the files that have changed, and updates the metrics and alerts.
  private synchronized void check() {
    Result found = new Result(new HashMap<>(), new LinkedHashSet<>());
    for (TlsConfig identity : files.identities()) {
      examine(identity.certificateFile(), "certificate", () -> load(identity), found);
    }
    for (Path file : files.authorities()) {
      examine(file, "ca", () -> load(file), found);
    }
    MutualTls cluster = files.cluster();
    String rejection = clusterRejection(clusterChain());
    if (cluster != null && rejection != null) {
      found
          .alerts()
          .add(
              alert(
                  "certificate_untrusted",
                  cluster.certificate(),
                  "the cluster cannot use " + cluster.certificate() + ": " + rejection));
    }
    for (Alert alert : found.alerts()) {
      // The component that loads an unusable file logs that.
      if (!result.alerts().contains(alert) && !alert.name().equals(UNUSABLE)) {
        LOG.warn("{}", alert.message());
      }
    }
    result = found;
  }

  private CertificateStatus load(TlsConfig identity) {
    ReloadingKeyManager manager =
        ReloadingKeyManager.shared(identity.certificateFile(), identity.keyFile());
    keys.put(identity, manager);
    return manager.status();
  }

  private CertificateStatus load(Path authorities) {
    ReloadingTrustManager manager = ReloadingTrustManager.shared(authorities);
    trust.put(authorities, manager);
    return manager.status();
  }

  private void examine(Path file, String type, Supplier<CertificateStatus> load, Result found) {
    try {
      CertificateStatus status = load.get();
      found.expiries().put(List.of(file.toString(), type), status.expiry().getEpochSecond());
      String warning = status.warning(clock.instant());
      if (warning != null) {
        found.alerts().add(alert("certificate_expiry", file, warning));
      }
      if (status.reloadFailure() != null) {
        found.alerts().add(alert(UNUSABLE, file, status.reloadFailure()));
      }
    } catch (ProblemException e) {
      found.alerts().add(alert(UNUSABLE, file, CertificateStatus.describe(e)));
    }
  }

  private static Alert alert(String name, Path file, String message) {
    return new Alert(CertificateCheck.ALERT_SOURCE, name, file.toString(), message);
  }

  /// Returns the chain that this server presents to its cluster, which is empty without TLS.
  public List<X509Certificate> clusterChain() {
    MutualTls cluster = files.cluster();
    ReloadingKeyManager manager =
        cluster == null ? null : keys.get(new TlsConfig(cluster.certificate(), cluster.key()));
    return manager == null ? List.of() : manager.chain();
  }

  /// Returns why this server would reject a member's chain on a new connection, or null.
  public @Nullable String clusterRejection(List<X509Certificate> chain) {
    MutualTls cluster = files.cluster();
    ReloadingTrustManager manager = cluster == null ? null : trust.get(cluster.authority());
    return manager == null || chain.isEmpty() ? null : manager.rejection(chain);
  }

  /// Returns the alerts of the last check, without blocking.
  public List<Alert> alerts() {
    return List.copyOf(result.alerts());
  }

  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_certificate_expiry_timestamp_seconds",
        "Earliest expiry of the certificates in use from the file, in Unix time.",
        List.of("file", "type"),
        result.expiries());
    return scrape.build();
  }
}
