package dev.pinfold.shards.wire;

import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.MutualTls;
import dev.pinfold.replication.link.NodeDirectory;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Shard;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A pool of links to the nodes of a cluster.
///
/// Safe for use by many threads.
public final class Connections implements AutoCloseable {
  /// The timeout for requests that a running node can serve immediately.
  public static final Duration TIMEOUT = Duration.ofSeconds(4);

  /// The name of a shard node among the services on its port.
  public static final String SERVICE = "shards";

  private static final int IDLE_MAX = 256;

  private final Dialer dialer;
  private final Supplier<String> cluster;
  private final Map<String, Deque<Link>> idle = new ConcurrentHashMap<>();

  /// @param name the caller's name
  /// @param tls the caller's certificates, or null to connect without TLS
  /// @param cluster supplies the cluster id; if it throws, no request is sent
  public Connections(String name, @Nullable MutualTls tls, Supplier<String> cluster) {
    this(name, tls, cluster, new NodeDirectory());
  }

  /// Creates a pool whose requests follow the routes of a directory.
  public Connections(
      String name, @Nullable MutualTls tls, Supplier<String> cluster, NodeDirectory nodes) {
    this.dialer = new Dialer(name, SERVICE, tls == null ? null : tls.read(), nodes);
    this.cluster = cluster;
  }

  public Conversation open(String address) {
    String id = cluster.get();
    Deque<Link> links = idle(address);
    Link link = links.pollLast();
    while (link != null && !Dialer.isReusable(link)) {
      link.close();
      link = links.pollLast();
    }
    return new Conversation(
        this, address, link == null ? dialer.open(address, Topic.TENANT, id) : link);
  }

  private Deque<Link> idle(String address) {
    return idle.computeIfAbsent(address, _ -> new LinkedBlockingDeque<>(IDLE_MAX));
  }

  void keep(String address, Link link) {
    if (!link.isOpen() || !idle(address).offerLast(link)) {
      link.close();
    }
  }

  /// Sends a request that should get an immediate response. After a failure, later requests use a
  /// new link, and a new connection if the old one is [lost][Dialer#redial(String)].
  ///
  /// @throws ProblemException [Link#BROKEN]
  public <T> T ask(String address, Request request, Class<T> reply) {
    try (Conversation conversation = open(address)) {
      return conversation.ask(request, reply, TIMEOUT);
    } catch (ProblemException e) {
      forget(address);
      throw e;
    }
  }

  boolean answers(String address) {
    try {
      return ask(address, new Request.Ping(), Boolean.class);
    } catch (ProblemException _) {
      return false;
    }
  }

  private void forget(String address) {
    dialer.redial(address);
    for (Link link = idle(address).poll(); link != null; link = idle(address).poll()) {
      link.close();
    }
  }

  /// Fetches a node's shard map, whichever cluster it is in. The result is empty if the node has no
  /// cluster.
  ///
  /// @throws ProblemException [Link#BROKEN]
  public List<MapUpdate> discover(String address) {
    return probe(address).amendments();
  }

  /// Does the same as [#discover], and also asks whether the node leads its directory.
  public Reply.Probed probe(String address) {
    return askAnyCluster(
        address,
        dialer.open(address, Topic.REPORT, ""),
        new Request.Probe(Shard.DIRECTORY, 0),
        Reply.Probed.class);
  }

  /// Tells the node at an address that the caller's cluster counts it among its nodes.
  ///
  /// @param self the caller's address
  /// @throws ProblemException [Link#BROKEN]
  public void announce(String address, String self) {
    askAnyCluster(
        address, dialer.announce(address, cluster.get(), self), new Request.Ping(), Boolean.class);
  }

  private <T> T askAnyCluster(String address, Link link, Request request, Class<T> reply) {
    try (link) {
      return new Conversation(this, address, link).ask(request, reply, TIMEOUT);
    } catch (ProblemException e) {
      forget(address);
      throw e;
    }
  }

  @Override
  public void close() {
    dialer.close();
  }
}
