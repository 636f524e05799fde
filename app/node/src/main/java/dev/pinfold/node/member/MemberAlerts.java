package dev.pinfold.node.member;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.TaskBoard;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.node.config.WebhooksConfig;
import dev.pinfold.node.role.CertificateMonitor;
import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.link.Wire;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds alerts about the certificates and shared settings of all members to those of Raft. Each
/// member publishes its own state with its status reports, so any member can raise them.
///
/// Thread-safe.
public final class MemberAlerts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberAlerts.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final String CERTIFICATE = "certificate";
  private static final String SETTINGS = "settings";

  /// The names of all alerts.
  static final List<String> NAMES =
      Stream.concat(ClusterStatus.ALERTS.stream(), Stream.of(CERTIFICATE, SETTINGS)).toList();

  /// The state that a member publishes. Its JSON form is part of the wire format.
  ///
  /// @param settings the digests of the shared settings by key
  /// @param chain the member's certificate and its issuers, in DER
  /// @param shardsReady whether the member's shard replicas have caught up since its start
  /// @param webhookKey the digest of the webhook key file; null on release 1.0.0
  /// @param failingTasks the result of [TaskBoard#warning]
  private record Metadata(
      Map<String, String> settings,
      List<String> certificateAlerts,
      List<byte[]> chain,
      boolean shardsReady,
      @Nullable String webhookKey,
      @Nullable String failingTasks) {}

  private final Member member;
  private final CertificateMonitor certificates;
  private final TaskBoard tasks;
  private final BooleanSupplier shardsReady;
  private final Supplier<String> webhookKey;
  private final PeriodicTask task =
      new PeriodicTask("member-alerts", this::publish, Duration.ofMinutes(1));
  private volatile SettingDigests digests;
  private volatile String metadata = "";
  private List<String> logged = List.of();

  /// @param settings the result of [SharedSettings#of]
  /// @param shardsReady returns whether this member's shard replicas have caught up; must not block
  /// @param webhookKey returns the digest of this member's webhook key file
  public MemberAlerts(
      Member member,
      CertificateMonitor certificates,
      TaskBoard tasks,
      Map<String, Object> settings,
      BooleanSupplier shardsReady,
      Supplier<String> webhookKey) {
    this.webhookKey = webhookKey;
    this.member = member;
    this.tasks = tasks;
    this.shardsReady = shardsReady;
    this.certificates = certificates;
    this.digests = new SettingDigests(settings);
  }

  public void start() {
    task.start();
  }

  /// Replaces the shared settings after a configuration reload.
  public void reload(Map<String, Object> settings) {
    digests = new SettingDigests(settings);
    task.wake();
  }

  /// Returns the state for the other members. It contains digests of secrets.
  public String metadata() {
    return metadata;
  }

  /// Returns whether another member reports that its shard replicas have caught up.
  public boolean othersHaveShards() {
    ClusterStatus status = member.status();
    SortedMap<String, Metadata> others = published(status);
    others.remove(status.self().name());
    return others.values().stream().anyMatch(Metadata::shardsReady);
  }

  /// Returns the other members that have not published this digest of their webhook key file.
  public List<String> lackingWebhookKey(String digest) {
    ClusterStatus status = member.status();
    SortedMap<String, Metadata> members = published(status);
    members.values().removeIf(state -> !digest.equals(state.webhookKey()));
    return status.members().stream()
        .map(ClusterStatus.Seen::name)
        .filter(name -> !name.equals(status.self().name()) && !members.containsKey(name))
        .toList();
  }

  /// Returns an alert for each other member with background tasks that keep failing.
  List<Alert> ofOthersTasks() {
    ClusterStatus status = member.status();
    SortedMap<String, Metadata> others = published(status);
    others.remove(status.self().name());
    List<Alert> alerts = new ArrayList<>();
    others.forEach((name, state) -> alerts.addAll(Alert.ofTasks(name, state.failingTasks())));
    return alerts;
  }

  private Duration publish() throws CertificateException {
    ClusterStatus status = member.status();
    SortedMap<String, Metadata> members = published(status);
    List<String> alerts = new ArrayList<>();
    certificates.alerts().forEach(alert -> alerts.add(alert.message()));
    for (Map.Entry<String, Metadata> other : members.entrySet()) {
      // Open connections would hide an untrusted certificate until the next restart.
      String rejection =
          other.getKey().equals(status.self().name())
              ? null
              : certificates.clusterRejection(decode(other.getValue().chain()));
      if (rejection != null) {
        alerts.add(
            "new connections will reject the certificate of " + other.getKey() + ": " + rejection);
      }
    }
    List<byte[]> chain = new ArrayList<>();
    for (X509Certificate certificate : certificates.clusterChain()) {
      chain.add(certificate.getEncoded());
    }
    metadata =
        new String(
            Wire.encode(
                new Metadata(
                    digests.compute(),
                    alerts,
                    chain,
                    shardsReady.getAsBoolean(),
                    webhookKey.get(),
                    tasks.warning())),
            StandardCharsets.UTF_8);
    List<String> differences = differences(members);
    if (!differences.isEmpty() && !differences.equals(logged)) {
      LOG.warn("{}", describe(differences));
    }
    logged = differences;
    return INTERVAL;
  }

  private static List<X509Certificate> decode(List<byte[]> encoded) throws CertificateException {
    List<X509Certificate> chain = new ArrayList<>();
    for (byte[] der : encoded) {
      chain.add(
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(der)));
    }
    return chain;
  }

  /// Omits the members that are unreachable or are starting.
  private SortedMap<String, Metadata> published(ClusterStatus status) {
    SortedMap<String, Metadata> members = new TreeMap<>();
    for (ClusterStatus.Seen seen : status.members()) {
      String json = member.metadata(seen);
      if (!json.isEmpty()) {
        members.put(
            seen.name(), Wire.decode(json.getBytes(StandardCharsets.UTF_8), Metadata.class));
      }
    }
    return members;
  }

  private static List<String> differences(SortedMap<String, Metadata> members) {
    SortedMap<String, Map<String, String>> settings = new TreeMap<>();
    members.forEach(
        (name, state) -> {
          Map<String, String> digests = new TreeMap<>(state.settings());
          digests.put(
              WebhooksConfig.KEY_FILE_SETTING,
              Objects.requireNonNullElse(state.webhookKey(), SettingDigests.UNKNOWN));
          settings.put(name, digests);
        });
    return SettingDigests.differences(settings);
  }

  private static String describe(List<String> differences) {
    return "shared settings must be equal on all members: " + String.join("; ", differences);
  }

  /// Returns the messages of the firing alerts, by the names in [#NAMES]. Does not block.
  Map<String, String> firing(ClusterStatus status) {
    Map<String, String> alerts = new LinkedHashMap<>(status.alerts());
    SortedMap<String, Metadata> members = published(status);
    members.forEach(
        (name, state) -> {
          for (String message : state.certificateAlerts()) {
            alerts.merge(CERTIFICATE, name + ": " + message, (a, b) -> a + "; " + b);
          }
        });
    List<String> differences = differences(members);
    if (!differences.isEmpty()) {
      alerts.put(SETTINGS, describe(differences));
    }
    return alerts;
  }

  /// Stops publishing without waiting for a running key command.
  @Override
  public void close() {
    task.cancel();
  }
}
