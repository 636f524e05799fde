package dev.pinfold.replication;

import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Topic;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Asks the other members how they are, again and again. Nothing that is agreed depends on it.
///
/// Safe for use by many threads.
final class Survey implements AutoCloseable {

  private static final Duration EVERY = Duration.ofMillis(500);
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /// What came of the last question.
  ///
  /// @param report null if none came
  /// @param failure why not
  /// @param silences how many questions in a row got no answer in time
  private record Heard(@Nullable Report report, String failure, int silences) {}

  private static final Heard UNASKED = new Heard(null, "it has not answered yet", 0);

  private final Dialer dialer;
  private final Supplier<Set<String>> addresses;
  private final Consumer<Report> returned;
  private final Map<String, Heard> heard = new ConcurrentHashMap<>();
  private final Set<String> asking = ConcurrentHashMap.newKeySet();
  private final Thread thread = Thread.ofVirtual().name("member-survey").unstarted(this::run);

  /// @param returned learns of a member that answers after a long silence
  Survey(Dialer dialer, Supplier<Set<String>> addresses, Consumer<Report> returned) {
    this.dialer = dialer;
    this.addresses = addresses;
    this.returned = returned;
  }

  void start() {
    thread.start();
  }

  private void run() {
    while (!Thread.currentThread().isInterrupted()) {
      Set<String> wanted = addresses.get();
      heard.keySet().retainAll(wanted);
      for (String address : wanted) {
        if (asking.add(address)) {
          Thread.startVirtualThread(() -> ask(address));
        }
      }
      LockSupport.parkNanos(EVERY.toNanos());
    }
  }

  private void ask(String address) {
    int silences = heard.getOrDefault(address, UNASKED).silences();
    long start = System.nanoTime();
    try (Link link = dialer.open(address, Topic.REPORT, "")) {
      Report report = link.receive(Report.class, PATIENCE);
      heard.put(address, new Heard(report, "", 0));
      if (silences > 1) {
        Thread.startVirtualThread(() -> returned.accept(report));
      }
    } catch (ProblemException e) {
      boolean silent = System.nanoTime() - start >= PATIENCE.toNanos() / 2;
      heard.put(address, new Heard(null, e.problem().message(), silences + (silent ? 1 : 0)));
      dialer.redial(address);
    } finally {
      asking.remove(address);
    }
  }

  /// What the member at an address said last; null if it did not answer.
  @Nullable Report of(String address) {
    return heard.getOrDefault(address, UNASKED).report();
  }

  /// Why it did not.
  String failure(String address) {
    return heard.getOrDefault(address, UNASKED).failure();
  }

  /// The reports of those who are in the group of a cluster.
  ///
  /// @param cluster empty for any
  Stream<Report> in(String cluster) {
    return heard.values().stream()
        .flatMap(last -> Stream.ofNullable(last.report()))
        .filter(
            report ->
                report.progress() != null && report.charter().members().containsKey(report.name()))
        .filter(report -> cluster.isEmpty() || report.cluster().equals(cluster));
  }

  /// The other member that says it leads, in the latest term; null if none does.
  @Nullable Report leader(String cluster) {
    return in(cluster)
        .filter(report -> report.state() == Report.State.LEADER)
        .max(Comparator.comparingLong(Report::term))
        .orElse(null);
  }

  /// Opens a link to one of [#in].
  Link open(Report other, Topic topic) {
    return dialer.open(
        Objects.requireNonNull(other.charter().members().get(other.name())),
        topic,
        other.cluster());
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
