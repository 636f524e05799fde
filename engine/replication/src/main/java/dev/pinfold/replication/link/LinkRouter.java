package dev.pinfold.replication.link;

import dev.pinfold.base.ProblemException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// Accepts links, and serves each in its own thread with the service that the caller names.
///
/// Safe for use by many threads.
public final class LinkRouter {

  /// The service of callers that name none, as those of earlier releases do.
  public static final String DEFAULT = "";

  private static final System.Logger LOG = System.getLogger(LinkRouter.class.getName());

  private record Service(
      Supplier<String> cluster, BiConsumer<Topic, Link> handler, Set<Link> open) {}

  private final Map<String, Service> services = new ConcurrentHashMap<>();

  LinkRouter() {}

  /// Adds a service.
  ///
  /// @param names the names under which callers reach it
  /// @param cluster supplies the service's cluster id, which is empty while it has no cluster
  /// @param handler serves a link; if it throws a [ProblemException], the peer receives the message
  /// @return an action that removes the service and closes its links
  public Runnable add(
      List<String> names, Supplier<String> cluster, BiConsumer<Topic, Link> handler) {
    Service service = new Service(cluster, handler, ConcurrentHashMap.newKeySet());
    names.forEach(name -> services.put(name, service));
    return () -> {
      names.forEach(name -> services.remove(name, service));
      service.open().forEach(Link::close);
    };
  }

  /// Returns whether a service has a name.
  public boolean serves(String name) {
    return services.containsKey(name);
  }

  ServerServiceDefinition definition(Set<Topic> topics) {
    ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(Topic.SERVICE);
    for (Topic topic : topics) {
      definition.addMethod(topic.method(), (call, headers) -> take(topic, call, headers));
    }
    return definition.build();
  }

  private ServerCall.Listener<byte[]> take(
      Topic topic, ServerCall<byte[], byte[]> call, Metadata headers) {
    String name = Objects.requireNonNullElse(headers.get(Link.SERVICE), DEFAULT);
    Service service = services.get(name);
    if (service == null) {
      call.close(
          Status.UNAVAILABLE.withDescription(
              "the node does not serve " + (name.equals(DEFAULT) ? "as a member" : name)),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    boolean same = service.cluster().get().equals(headers.get(Link.CLUSTER));
    Incoming link = new Incoming(call, same ? null : headers.get(Link.CALLER));
    service.open().add(link);
    call.request(Link.AHEAD);
    boolean ours = topic == Topic.REPORT || same;
    Thread.startVirtualThread(() -> answer(service, topic, link, ours));
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] frame) {
        link.arrived(frame);
      }

      @Override
      public void onReady() {
        link.becameReady();
      }

      @Override
      public void onCancel() {
        link.ended("the peer closed the link");
      }
    };
  }

  private static void answer(Service service, Topic topic, Incoming link, boolean ours) {
    try {
      if (!ours) {
        throw Link.broken("the peer is not a member of this cluster");
      }
      service.handler().accept(topic, link);
    } catch (ProblemException e) {
      link.outcome = Status.ABORTED.withDescription(e.problem().message());
    } catch (RuntimeException e) {
      LOG.log(
          System.Logger.Level.ERROR,
          "internal error while serving a " + topic + " request from a member",
          e);
      link.outcome = Status.INTERNAL.withDescription(e.toString());
    } finally {
      service.open().remove(link);
      link.close();
    }
  }

  private static final class Incoming extends Link {
    private final ServerCall<byte[], byte[]> call;
    private final @Nullable String foreignCaller;
    private Status outcome = Status.OK;
    private boolean begun;

    Incoming(ServerCall<byte[], byte[]> call, @Nullable String foreignCaller) {
      this.call = call;
      this.foreignCaller = foreignCaller;
    }

    @Override
    public @Nullable String foreignCaller() {
      return foreignCaller;
    }

    @Override
    boolean isReady() {
      return call.isReady();
    }

    @Override
    void write(byte[] frame) {
      if (!begun) {
        begun = true;
        call.sendHeaders(new Metadata());
      }
      call.sendMessage(frame);
    }

    @Override
    void request(int count) {
      call.request(count);
    }

    @Override
    void finish() {
      call.close(outcome, new Metadata());
    }
  }
}
