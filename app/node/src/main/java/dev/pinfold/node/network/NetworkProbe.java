package dev.pinfold.node.network;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.admin.parts.NetworkCheck;
import dev.pinfold.node.config.NetworkConfig;
import dev.pinfold.node.config.NetworkConfig.Role;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.NodeDirectory;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.replication.link.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Both ends of the [Topic#PROBE] links, which measure the networks between two nodes.
///
/// The called node sends a [Greeting], echoes empty frames, and then serves one [Request]. Requests
/// contain node names and never addresses, so a node contacts only the nodes in its own directory.
///
/// Thread-safe.
final class NetworkProbe implements NetworkCheck {
  static final String SERVICE = "network";

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(2);

  /// The latency is the shortest of this many round trips, which omits most scheduling delays.
  private static final int PINGS = 3;

  private static final byte[] PING = {};

  /// @param process a random ID, which shows that two addresses lead to the same process
  /// @param addresses the node's further addresses, by the name of their [Role]
  private record Greeting(String name, String process, Map<String, String> addresses) {}

  /// @param checkTo the node to check the networks to, or null to receive a bandwidth test
  private record Request(@Nullable String checkTo, boolean bandwidth) {}

  /// The result of contacting an address.
  ///
  /// @param latency the round-trip time, or null if the node was not reached
  /// @param failure why the node was not reached, or empty
  record Sample(String address, @Nullable Duration latency, String failure) {}

  private record Contact(Sample sample, @Nullable Greeting greeting) {}

  private record Throughput(@Nullable Long bitsPerSecond, @Nullable String failure) {}

  private final Greeting self;
  private final NetworkConfig config;
  private final NodeDirectory directory;
  private final Dialer dialer;
  private final BandwidthProbe bandwidth;

  NetworkProbe(
      String name,
      NetworkConfig config,
      NodeDirectory directory,
      Dialer dialer,
      BandwidthProbe bandwidth) {
    Map<String, String> addresses = new TreeMap<>();
    config.addresses().forEach((role, address) -> addresses.put(role.name(), address.toString()));
    this.self = new Greeting(name, UUID.randomUUID().toString(), addresses);
    this.config = config;
    this.directory = directory;
    this.dialer = dialer;
    this.bandwidth = bandwidth;
  }

  /// Serves a link from another node.
  void answer(Link link) {
    link.send(Wire.encode(self));
    byte[] frame = link.receive(TIMEOUT);
    for (; frame.length == 0; frame = link.receive(TIMEOUT)) {
      link.send(PING);
    }
    Request request = Wire.decode(frame, Request.class);
    if (request.checkTo() == null) {
      bandwidth.receive(link);
    } else {
      link.send(Wire.encode(checkTo(request.checkTo(), request.bandwidth())));
    }
  }

  /// Measures the latency to a node on each of its networks. If its own address fails, the others
  /// are unknown, and the result has only the replication network.
  Map<Role, Sample> sample(String node, String address) {
    Contact main = contact(address, greeting -> greeting.name().equals(node));
    Map<Role, Sample> samples = new EnumMap<>(Role.class);
    samples.put(Role.REPLICATION, main.sample());
    Greeting greeting = main.greeting();
    if (greeting != null) {
      samples.put(Role.CLUSTER, main.sample());
      for (Role role : List.of(Role.CLUSTER, Role.MANAGEMENT)) {
        String other = greeting.addresses().get(role.name());
        if (other != null) {
          samples.put(role, contact(other, greeting::equals).sample());
        }
      }
    }
    return samples;
  }

  private Contact contact(String address, Predicate<Greeting> expected) {
    try (Link link = dialer.open(address, Topic.PROBE, "")) {
      Greeting greeting = link.receive(Greeting.class, TIMEOUT);
      if (!expected.test(greeting)) {
        return failed(address, "another node responds at this address: " + greeting.name());
      }
      long shortest = Long.MAX_VALUE;
      for (int i = 0; i < PINGS; i++) {
        long start = System.nanoTime();
        link.send(PING);
        byte[] _ = link.receive(TIMEOUT);
        shortest = Math.min(shortest, System.nanoTime() - start);
      }
      return new Contact(new Sample(address, Duration.ofNanos(shortest), ""), greeting);
    } catch (ProblemException e) {
      return failed(address, e.problem().message());
    }
  }

  private Contact failed(String address, String reason) {
    dialer.redial(address);
    return new Contact(new Sample(address, null, reason), null);
  }

  @Override
  public SortedMap<String, String> nodes() {
    return directory.addresses();
  }

  @Override
  public List<Measurement> check(String from, String to, boolean withBandwidth) {
    String address = addressOf(from);
    String _ = addressOf(to);
    if (from.equals(self.name())) {
      return checkTo(to, withBandwidth);
    }
    try (Link link = open(address, new Request(to, withBandwidth))) {
      return List.of(link.receive(Measurement[].class, CHECK_TIMEOUT));
    } catch (ProblemException e) {
      String problem = from + " cannot run the check: " + e.problem().message();
      return List.of(
          new Measurement(Role.REPLICATION.word(), addressOf(to), null, null, List.of(problem)));
    }
  }

  private Link open(String address, Request request) {
    Link link = dialer.open(address, Topic.PROBE, "");
    try {
      byte[] _ = link.receive(TIMEOUT);
      link.send(Wire.encode(request));
      return link;
    } catch (ProblemException e) {
      link.close();
      throw e;
    }
  }

  private String addressOf(String node) {
    String address = nodes().get(node);
    if (address == null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.MEMBER_NOT_FOUND,
                  "the cluster has no node with this name")
              .with("name", node));
    }
    return address;
  }

  private List<Measurement> checkTo(String node, boolean withBandwidth) {
    Map<String, Throughput> byAddress = new HashMap<>();
    List<Measurement> measurements = new ArrayList<>();
    sample(node, addressOf(node))
        .forEach(
            (role, sample) -> {
              Duration latency = sample.latency();
              Throughput throughput =
                  withBandwidth && latency != null
                      ? byAddress.computeIfAbsent(sample.address(), at -> throughput(at, latency))
                      : new Throughput(null, null);
              measurements.add(judge(role, sample, throughput));
            });
    return measurements;
  }

  private Throughput throughput(String address, Duration latency) {
    try (Link link = open(address, new Request(null, true))) {
      return new Throughput(bandwidth.send(link, latency), null);
    } catch (ProblemException e) {
      return new Throughput(null, e.problem().message());
    }
  }

  private Measurement judge(Role role, Sample sample, Throughput throughput) {
    List<String> problems = new ArrayList<>();
    NetworkConfig.Expectation expected = config.expectation(role);
    Duration latency = sample.latency();
    if (latency == null) {
      problems.add("unreachable: " + sample.failure());
    } else if (latency.compareTo(expected.latencyMax()) > 0) {
      problems.add("the latency exceeds network." + role.word() + ".latency-max");
    }
    Long measured = throughput.bitsPerSecond();
    Long least = expected.bandwidthMin();
    if (throughput.failure() != null) {
      problems.add("the bandwidth test failed: " + throughput.failure());
    } else if (measured != null && least != null && measured < least) {
      problems.add("the bandwidth is below network." + role.word() + ".bandwidth-min");
    }
    return new Measurement(
        role.word(),
        sample.address(),
        latency == null ? null : latency.toNanos() / 1e9,
        measured,
        problems);
  }
}
