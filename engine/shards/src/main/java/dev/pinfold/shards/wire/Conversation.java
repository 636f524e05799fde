package dev.pinfold.shards.wire;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;
import java.time.Duration;

/// A sequence of requests to one node, with one request in flight at a time. For use by one thread
/// at a time.
public final class Conversation implements AutoCloseable {
  private static final Duration FIRST_LOOK = Duration.ofMillis(20);
  private static final Duration LOOK = Duration.ofMillis(100);

  /// The node is pinged after this time without a response.
  private static final Duration SILENCE = Duration.ofSeconds(1);

  private final Connections connections;
  private final String address;
  private final Link link;
  private boolean awaits;
  private boolean closed;

  Conversation(Connections connections, String address, Link link) {
    this.connections = connections;
    this.address = address;
    this.link = link;
  }

  public String address() {
    return address;
  }

  /// Returns whether a response is outstanding.
  public boolean awaits() {
    return awaits;
  }

  /// Returns whether it is certain that no request reached the node.
  public boolean wasNeverConnected() {
    return link.wasNeverConnected();
  }

  public void send(Request request) {
    awaits = true;
    Frames.send(link, request);
  }

  public <T> T ask(Request request, Class<T> reply) {
    send(request);
    return receive(reply, () -> {});
  }

  /// Sends a request and waits a limited time for the response.
  ///
  /// @throws ProblemException [Link#BROKEN] if the timeout passes
  public <T> T ask(Request request, Class<T> reply, Duration timeout) {
    send(request);
    Frames.Message message = Frames.poll(link, timeout);
    if (message == null) {
      throw silent();
    }
    return take(message, reply);
  }

  /// Waits for a response as long as the node responds to pings.
  ///
  /// @param meanwhile runs periodically while the response is slow
  /// @throws ProblemException the node's error, or [Link#BROKEN]
  public <T> T receive(Class<T> reply, Runnable meanwhile) {
    long heard = System.nanoTime();
    Frames.Message message = Frames.poll(link, FIRST_LOOK);
    while (message == null) {
      meanwhile.run();
      if (System.nanoTime() - heard > SILENCE.toNanos()) {
        if (!connections.answers(address)) {
          throw silent();
        }
        heard = System.nanoTime();
      }
      message = Frames.poll(link, LOOK);
    }
    return take(message, reply);
  }

  private <T> T take(Frames.Message message, Class<T> reply) {
    awaits = false;
    if (message.isProblem()) {
      throw new ProblemException(Json.decode(message.json(), Problem.class));
    }
    return Json.decode(message.json(), reply);
  }

  private ProblemException silent() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            Link.BROKEN,
            "the node at " + address + " is not responding"));
  }

  /// Ends the current view or transaction, and closes the conversation.
  public void end() {
    try {
      if (!closed && !awaits && link.isOpen()) {
        Frames.send(link, new Request.End());
      }
    } catch (ProblemException _) { // Closing the link also ends the view or transaction.
      link.close();
    }
    close();
  }

  /// Closes the link instead of returning it to the pool. This also ends a view or transaction.
  public void abandon() {
    link.close();
  }

  /// Returns the link to the pool, or closes it if a response is outstanding.
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    if (awaits) {
      link.close();
    } else {
      connections.keep(address, link);
    }
  }
}
