package dev.pinfold.shards.wire;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;
import java.time.Duration;

/// Requests to one node, each answered before the next. For one thread at a time.
public final class Conversation implements AutoCloseable {
  private static final Duration FIRST_LOOK = Duration.ofMillis(20);
  private static final Duration LOOK = Duration.ofMillis(100);

  /// After so long a silence the node is asked whether it is there.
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

  /// Whether a reply is yet to be taken.
  public boolean awaits() {
    return awaits;
  }

  /// Whether it is certain that nothing has reached the node.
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

  /// Asks what is answered at once.
  ///
  /// @throws ProblemException [Link#BROKEN] if it is not in time
  public <T> T ask(Request request, Class<T> reply, Duration patience) {
    send(request);
    Frames.Message message = Frames.poll(link, patience);
    if (message == null) {
      throw silent();
    }
    return take(message, reply);
  }

  /// Waits for a reply, for as long as the node is there.
  ///
  /// @param meanwhile is run again and again if that takes long
  /// @throws ProblemException the node's, or [Link#BROKEN]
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
            Problem.Kind.UNAVAILABLE, Link.BROKEN, "the node at " + address + " does not answer"));
  }

  /// Ends the view or transaction that it has begun, and closes it.
  public void end() {
    try {
      if (!closed && !awaits && link.isOpen()) {
        Frames.send(link, new Request.End());
      }
    } catch (ProblemException _) { // The end of the link ends that too.
      link.close();
    }
    close();
  }

  /// Leaves the link to another conversation, unless a reply is missing.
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
