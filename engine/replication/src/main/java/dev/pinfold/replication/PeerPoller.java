package dev.pinfold.replication;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.replication.link.Wire;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Polls the other members for their status. Consensus does not depend on the results.
///
/// Safe for use by many threads.
final class PeerPoller implements AutoCloseable {

  private static final Duration EVERY_MAX = Duration.ofMillis(500);

  /// While little depends on the reports, a responsive peer is polled only in one of this many
  /// rounds.
  private static final int RELAXED_ROUNDS = 10;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// After this many timeouts in a row, a peer's connections count as lost.
  private static final long LOST_POLLS = Dialer.SILENCE.dividedBy(TIMEOUT);

  /// The result of the last poll.
  ///
  /// @param report the report, or null if none arrived
  /// @param failure why no report arrived
  /// @param silences the number of consecutive polls that timed out
  /// @param warning the peer's [Tenant#warning]
  /// @param metadata the peer's [Tenant#metadata]
  private record Heard(
      @Nullable Report report, String failure, int silences, String warning, String metadata) {
    Heard(String failure, int silences) {
      this(null, failure, silences, "", "");
    }
  }

  /// The response to a poll: the fields of a [Report], and two fields from the [Tenant].
  record Response(@JsonUnwrapped Report report, String warning, String metadata) {}

  /// Releases before 1.0.0 omit `metadata`.
  private record TenantFields(@Nullable String warning, @Nullable String metadata) {}

  private static final Heard UNASKED = new Heard("it has not responded yet", 0);
  private static final Heard OUTDATED =
      new Heard(
          "it runs a release before 1.0.0: upgrade all members to 1.0.0 first, or stop them all and"
              + " start them with this version",
          0);

  private final Dialer dialer;
  private final Function<String, Link> call;
  private final Supplier<Set<String>> addresses;
  private final Consumer<Report> returned;
  private final BooleanSupplier relaxed;
  private final Map<String, Heard> heard = new ConcurrentHashMap<>();
  private final Set<String> asking = ConcurrentHashMap.newKeySet();
  private final PeriodicTask task;

  /// Accessed only by the task.
  private long round;

  /// @param call opens a [Topic#REPORT] link to an address
  /// @param returned is called when a member responds again after several timeouts
  /// @param relaxed tests whether reports may be several seconds old
  PeerPoller(
      Dialer dialer,
      Duration election,
      Function<String, Link> call,
      Supplier<Set<String>> addresses,
      Consumer<Report> returned,
      BooleanSupplier relaxed) {
    this.dialer = dialer;
    Duration every = election.compareTo(EVERY_MAX) < 0 ? election : EVERY_MAX;
    this.call = call;
    this.addresses = addresses;
    this.returned = returned;
    this.relaxed = relaxed;
    this.task = PeriodicTask.every("member-polls", every, this::run).on(Thread.ofVirtual());
  }

  void start() {
    task.start();
  }

  private void run() {
    boolean all = round++ % RELAXED_ROUNDS == 0 || !relaxed.getAsBoolean();
    Set<String> wanted = addresses.get();
    heard.keySet().retainAll(wanted);
    for (String address : wanted) {
      if ((all || !isInGroup(address)) && asking.add(address)) {
        Thread.startVirtualThread(() -> ask(address));
      }
    }
  }

  private boolean isInGroup(String address) {
    Report last = of(address);
    return last != null
        && (last.state() == Report.State.LEADER || last.state() == Report.State.FOLLOWER);
  }

  private void ask(String address) {
    int silences = heard.getOrDefault(address, UNASKED).silences();
    long start = System.nanoTime();
    try (Link link = call.apply(address)) {
      byte[] response = link.receive(TIMEOUT);
      Report report = Wire.decode(response, Report.class);
      TenantFields tenant = Wire.decode(response, TenantFields.class);
      if (tenant.warning() == null || tenant.metadata() == null) {
        heard.put(address, OUTDATED);
        return;
      }
      heard.put(address, new Heard(report, "", 0, tenant.warning(), tenant.metadata()));
      if (silences >= LOST_POLLS) {
        Thread.startVirtualThread(() -> returned.accept(report));
      }
    } catch (ProblemException e) {
      boolean silent = System.nanoTime() - start >= TIMEOUT.toNanos() / 2;
      heard.put(address, new Heard(e.problem().message(), silences + (silent ? 1 : 0)));
      dialer.redial(address);
    } catch (UncheckedIOException _) {
      heard.put(address, new Heard("its response is not that of a cluster member", 0));
    } finally {
      asking.remove(address);
    }
  }

  /// Returns the last report from an address, or null if the last poll failed.
  @Nullable Report of(String address) {
    return heard.getOrDefault(address, UNASKED).report();
  }

  /// Returns why the last poll of an address failed.
  String failure(String address) {
    return heard.getOrDefault(address, UNASKED).failure();
  }

  /// Returns the warning in the last report from an address, or an empty string.
  String warning(String address) {
    return heard.getOrDefault(address, UNASKED).warning();
  }

  /// Returns the metadata in the last report from an address, or an empty string.
  String metadata(String address) {
    return heard.getOrDefault(address, UNASKED).metadata();
  }

  /// Returns whether every address has been polled at least once, successfully or not.
  boolean hasPolledAll() {
    return heard.keySet().containsAll(addresses.get());
  }

  /// Returns the last reports of all addresses that respond.
  Stream<Report> reports() {
    return heard.values().stream().flatMap(last -> Stream.ofNullable(last.report()));
  }

  /// Returns the reports of the members that are in a cluster's Raft group.
  ///
  /// @param cluster the cluster id, or empty for any cluster
  Stream<Report> in(String cluster) {
    return reports()
        .filter(
            report ->
                report.progress() != null && report.charter().members().containsKey(report.name()))
        .filter(report -> cluster.isEmpty() || report.cluster().equals(cluster));
  }

  /// Returns the other member that claims leadership in the highest term, or null if none does.
  @Nullable Report leader(String cluster) {
    return in(cluster)
        .filter(report -> report.state() == Report.State.LEADER)
        .max(Comparator.comparingLong(Report::term))
        .orElse(null);
  }

  /// Opens a link to a member that [#in] returned.
  Link open(Report other, Topic topic) {
    return dialer.open(
        Objects.requireNonNull(other.charter().members().get(other.name())),
        topic,
        other.cluster());
  }

  @Override
  public void close() {
    task.cancel();
  }
}
