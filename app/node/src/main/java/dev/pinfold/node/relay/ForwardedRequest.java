package dev.pinfold.node.relay;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.transport.Header;
import dev.pinfold.http.transport.Transport;
import dev.pinfold.replication.link.Link;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The leader's view of a request that another member forwarded.
final class ForwardedRequest implements Transport {

  private final Link link;
  private final Frame.Request request;
  private final Map<String, List<String>> answerHeaders =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private @Nullable ByteBuffer unread;
  private boolean bodyAskedFor;
  private boolean bodyEnded;
  private volatile boolean begun;
  private volatile boolean ended;
  private long bytesSent;

  ForwardedRequest(Link link, Frame first) {
    this.link = link;
    this.request = first.json(Frame.Request.class);
    this.unread = ByteBuffer.wrap(first.content());
    this.bodyEnded = request.whole();
  }

  Frame.Request head() {
    return request;
  }

  @Override
  public String method() {
    return request.method();
  }

  @Override
  public String rawPath() {
    return request.path();
  }

  @Override
  public @Nullable String rawQuery() {
    return request.query();
  }

  @Override
  public List<String> headers(String name) {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < request.headers().size(); i += 2) {
      if (request.headers().get(i).equalsIgnoreCase(name)) {
        values.add(request.headers().get(i + 1));
      }
    }
    return values;
  }

  @Override
  public List<Header> requestHeaders() {
    List<String> all = request.headers();
    return IntStream.range(0, all.size() / 2)
        .mapToObj(i -> new Header(all.get(2 * i), all.get(2 * i + 1)))
        .toList();
  }

  @Override
  public String remoteAddress() {
    return request.from();
  }

  @Override
  public int bodyBytesMax() {
    return request.bodyBytesMax();
  }

  @Override
  public Duration readTimeout() {
    return Duration.ofMillis(request.readMillis());
  }

  @Override
  public long contentLength() {
    return request.length();
  }

  @Override
  public @Nullable ByteBuffer read(long deadlineNanos) {
    ByteBuffer first = unread;
    unread = null;
    if (bodyEnded) {
      return first != null && first.hasRemaining() ? first : null;
    }
    if (!bodyAskedFor) {
      bodyAskedFor = true;
      send(Frame.of(Frame.SEND_BODY, null));
    }
    Frame frame = receive(deadlineNanos);
    if (frame.kind() == Frame.FAILED) {
      throw frame.json(Failure.class).raise();
    }
    bodyEnded = frame.kind() == Frame.BODY_END;
    return bodyEnded ? null : ByteBuffer.wrap(frame.content());
  }

  private Frame receive(long deadlineNanos) {
    byte[] frame;
    try {
      frame = link.poll(Duration.ofNanos(deadlineNanos - System.nanoTime()));
    } catch (ProblemException _) {
      throw Transport.gone();
    }
    if (frame == null) {
      throw Failure.bodyTooSlow().raise();
    }
    return new Frame(frame);
  }

  private void send(byte[] frame) {
    try {
      link.send(frame);
    } catch (ProblemException _) {
      throw Transport.gone();
    }
  }

  @Override
  public void setHeader(String name, String value) {
    answerHeaders.remove(name);
    addHeader(name, value);
  }

  @Override
  public void addHeader(String name, String value) {
    answerHeaders.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
  }

  @Override
  public void answer(int status, byte @Nullable [] body) {
    byte[] content = body == null ? new byte[0] : body;
    if (content.length > Frame.CONTENT_MAX) {
      setHeader("Content-Length", Integer.toString(content.length));
      begin(status, null);
      end(content, 0, content.length, "");
      return;
    }
    begun = true;
    send(
        Frame.of(
            Frame.ANSWER, new Frame.Head(status, answerHeaders, null), ByteBuffer.wrap(content)));
    bytesSent = content.length;
    ended = true;
  }

  @Override
  public void begin(int status, @Nullable String trailerName) {
    begun = true;
    send(Frame.of(Frame.BEGIN, new Frame.Head(status, answerHeaders, trailerName)));
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    int done = 0;
    do {
      int part = Math.min(Frame.CONTENT_MAX, length - done);
      send(Frame.of(Frame.DATA, null, ByteBuffer.wrap(bytes, offset + done, part)));
      done += part;
    } while (done < length);
    bytesSent += length;
  }

  @Override
  public void end(byte[] bytes, int offset, int length, String trailerValue) {
    int before = Math.max(0, length - Frame.CONTENT_MAX);
    if (before > 0) {
      write(bytes, offset, before);
    }
    send(
        Frame.of(
            Frame.END, trailerValue, ByteBuffer.wrap(bytes, offset + before, length - before)));
    bytesSent += length - before;
    ended = true;
  }

  @Override
  public boolean clientGone() {
    return !link.isOpen();
  }

  @Override
  public boolean begun() {
    return begun;
  }

  @Override
  public boolean ended() {
    return ended;
  }

  @Override
  public void abort() {
    begun = true;
    link.close();
  }

  @Override
  public long bytesSent() {
    return bytesSent;
  }
}
