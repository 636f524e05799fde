package dev.pinfold.node.relay;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.limit.RequestPermit;
import dev.pinfold.http.transport.Header;
import dev.pinfold.http.transport.Transport;
import dev.pinfold.replication.Member;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.Link;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/// Forwards requests to a remote leader and copies its responses to the clients. Thread-safe.
final class Forwarder {

  /// The leader closes a link after this idle time. A link is reused only within half of it.
  static final Duration IDLE = Duration.ofSeconds(10);

  /// A body up to this size is sent with its request. A larger one is read only when the leader
  /// asks for it.
  private static final int SHORT_BODY = 16 << 10;

  private static final Duration LOOK = Duration.ofMillis(100);

  /// How many polls to keep waiting for a response after the leader has changed, and while there is
  /// no leader.
  private static final int LOOKS_SUCCEEDED = 3;

  private static final int LOOKS_LEADERLESS = 30;

  private record Idle(Link link, Member.Leader leader, long since) {}

  private final Member member;
  private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();

  private volatile @Nullable Long stoppedAt;

  Forwarder(Member member) {
    this.member = member;
  }

  void stop() {
    stoppedAt = System.nanoTime();
  }

  /// Returns whether the shutdown grace period for requests has elapsed.
  boolean hasStopped() {
    Long at = stoppedAt;
    return at != null && System.nanoTime() - at > LOOK.toNanos() * LOOKS_LEADERLESS;
  }

  AttemptResult forward(Call call, Member.Leader leader) {
    Transport client = call.client();
    boolean whole =
        client.header("Transfer-Encoding") == null && client.contentLength() <= SHORT_BODY;
    byte[] request = request(call, leader, whole);
    Link link = take(leader);
    try {
      link.send(request);
      return passAnswer(call, link, leader);
    } catch (ProblemException e) {
      if (client.begun() || !e.problem().code().equals(Link.BROKEN)) {
        throw e;
      }
      return link.wasNeverConnected() ? AttemptResult.UNTOUCHED : AttemptResult.UNKNOWN;
    } finally {
      if (whole && client.ended()) {
        idle.addFirst(new Idle(link, leader, System.nanoTime()));
      } else {
        link.close();
      }
    }
  }

  private Link take(Member.Leader leader) {
    for (Idle last = idle.pollFirst(); last != null; last = idle.pollFirst()) {
      if (last.leader().equals(leader)
          && Dialer.isReusable(last.link())
          && System.nanoTime() - last.since() < IDLE.toNanos() / 2) {
        return last.link();
      }
      last.link().close();
    }
    return member.open(leader);
  }

  private static byte[] request(Call call, Member.Leader leader, boolean whole) {
    Transport client = call.client();
    ByteBuffer body = ByteBuffer.allocate(whole ? (int) Math.max(0, client.contentLength()) : 0);
    if (whole) {
      ReplayableBody.Reader reader = call.body().reader();
      long deadline = deadline(client);
      for (ByteBuffer part = reader.read(deadline); part != null; part = reader.read(deadline)) {
        body.put(part);
      }
    }
    List<String> headers =
        new ArrayList<>(call.resumed() ? List.of(RequestPermit.WAIT, "true") : List.of());
    for (Header header : client.requestHeaders()) {
      headers.add(header.name());
      headers.add(header.value());
    }
    return Frame.of(
        Frame.REQUEST,
        new Frame.Request(
            call.api().name(),
            leader.term(),
            call.api().open(),
            call.operation(),
            client.method(),
            client.rawPath(),
            client.rawQuery(),
            headers,
            client.remoteAddress(),
            client.bodyBytesMax(),
            client.readTimeout().toMillis(),
            client.contentLength(),
            whole),
        body.flip());
  }

  private static long deadline(Transport client) {
    return System.nanoTime() + client.readTimeout().toNanos();
  }

  private AttemptResult passAnswer(Call call, Link link, Member.Leader leader) {
    Transport client = call.client();
    while (!client.ended()) {
      Frame frame = next(call, link, leader);
      byte[] content = frame.content();
      switch (frame.kind()) {
        case Frame.UNTOUCHED -> {
          return AttemptResult.UNTOUCHED;
        }
        case Frame.FAILED -> throw frame.json(Failure.class).raise();
        case Frame.SEND_BODY -> Thread.startVirtualThread(() -> sendBody(call, link));
        case Frame.ANSWER -> client.answer(passHead(frame, client).status(), content);
        case Frame.BEGIN -> {
          Frame.Head head = passHead(frame, client);
          client.begin(head.status(), head.trailer());
        }
        case Frame.DATA -> client.write(content, 0, content.length);
        case Frame.END -> client.end(content, 0, content.length, frame.json(String.class));
        default -> throw new IllegalStateException("unknown frame kind " + frame.kind());
      }
    }
    return AttemptResult.ANSWERED;
  }

  /// Waits for the next frame while `leader` remains the leader. A stalled or partitioned leader
  /// never closes the link.
  private Frame next(Call call, Link link, Member.Leader leader) {
    for (int doubts = 0; ; ) {
      byte[] frame = link.poll(LOOK);
      if (frame != null) {
        return new Frame(frame);
      }
      if (call.body().hasEnded() && call.client().clientGone()) {
        throw Transport.gone();
      }
      Member.Leader now = member.leader();
      doubts = leader.equals(now) ? 0 : doubts + 1;
      if (hasStopped() || doubts >= (now == null ? LOOKS_LEADERLESS : LOOKS_SUCCEEDED)) {
        link.close();
      }
    }
  }

  private static Frame.Head passHead(Frame frame, Transport client) {
    Frame.Head head = frame.json(Frame.Head.class);
    head.headers()
        .forEach((name, values) -> {
          client.setHeader(name, values.getFirst());
          values.subList(1, values.size()).forEach(value -> client.addHeader(name, value));
        });
    return head;
  }

  private static void sendBody(Call call, Link link) {
    ReplayableBody.Reader reader = call.body().reader();
    try {
      byte[] frame;
      do {
        frame = nextOfBody(reader, deadline(call.client()));
        link.send(frame);
      } while (frame[0] == Frame.DATA);
    } catch (ProblemException _) {
      // The client disconnected or the link broke. Closing the link notifies the request thread.
      link.close();
    } catch (RuntimeException | Error e) {
      link.close();
      throw e;
    }
  }

  private static byte[] nextOfBody(ReplayableBody.Reader reader, long deadline) {
    try {
      ByteBuffer part = reader.read(deadline);
      return part == null ? Frame.of(Frame.BODY_END, null) : Frame.of(Frame.DATA, null, part);
    } catch (FailureException e) {
      return Frame.of(Frame.FAILED, e.failure());
    }
  }
}
