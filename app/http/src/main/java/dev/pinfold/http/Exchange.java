package dev.pinfold.http;

import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.json.JsonWriter;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One request as a handler sees it, and the one answer to it.
///
/// An exchange belongs to the thread of its handler. Headers may be set until the answer begins;
/// answering twice is a defect, and so is not answering.
public final class Exchange {

  private static final byte[] NOTHING = new byte[0];

  /// What is passed on at a time.
  private static final int PASSED_BYTES = 64 << 10;

  /// What a body takes in memory for each of its bytes, with the document that is made of it.
  private static final int BODY_COPIES = 3;

  private final Transport transport;
  private final Stay stay;
  private final String requestId;
  private final Query query;
  private @Nullable Principal principal;
  private Supplier<Principal> authentication = this::principal;
  private PathMatch match = PathMatch.NONE;
  private int status;
  private Duration sharedFor = Duration.ZERO;
  private @Nullable Keeping keeping;
  private @Nullable BodyStream body;

  Exchange(Transport transport, String requestId, Query query, Stay stay) {
    this.transport = transport;
    this.stay = stay;
    this.requestId = requestId;
    this.query = query;
  }

  /// @param again authenticates once more, or throws
  void authenticated(Principal asking, Supplier<Principal> again) {
    principal = asking;
    authentication = again;
  }

  void matched(PathMatch found) {
    match = found;
  }

  /// The status that was answered, or 0.
  int status() {
    return status;
  }

  /// The method in upper case. A HEAD request is answered by the handler of GET, and the body
  /// stays away.
  public String method() {
    return transport.method();
  }

  /// The path as it was sent, escapes and all.
  public String rawPath() {
    return transport.rawPath();
  }

  /// The pattern of the route, such as `/pins/{cid}`.
  public String route() {
    return match.pattern();
  }

  /// The value of `{name}` in the pattern of the route, decoded.
  ///
  /// @throws IllegalArgumentException if the pattern has no such name
  public String path(String name) {
    return match.value(name);
  }

  /// The segments that `{name...}` stands for, each decoded: an escaped slash in one is part of
  /// it. There is at least one.
  ///
  /// @throws IllegalArgumentException if the pattern has no such name
  public List<String> pathRest(String name) {
    return match.rest(name);
  }

  /// The parameters of the query.
  public Query query() {
    return query;
  }

  /// The first value of a header.
  public @Nullable String header(String name) {
    return transport.header(name);
  }

  /// All values of a header, one for each line.
  public List<String> headers(String name) {
    return transport.headers(name);
  }

  /// All headers in the order in which they were sent.
  public List<Header> headers() {
    return transport.requestHeaders();
  }

  /// What stands behind the question mark, as it was sent.
  public @Nullable String rawQuery() {
    return transport.rawQuery();
  }

  /// Who asks.
  ///
  /// @throws IllegalStateException on a route that needs nobody
  public Principal principal() {
    if (principal == null) {
      throw new IllegalStateException("The route " + route() + " is open: nobody was asked for");
    }
    return principal;
  }

  /// Who asks, if the credentials still hold: for streams, which may be open for longer than a
  /// token is good.
  ///
  /// @throws FailureException 401 if they hold no more
  public Principal principalNow() {
    return authentication.get();
  }

  /// Makes sure of memory for what is read next, such as a page of pins. It is free again when this
  /// request has ended.
  ///
  /// @throws FailureException 503 if other requests have all of it for a while
  public void hold(long bytes) {
    stay.hold(bytes);
  }

  /// Waits until this request may compute for long, as for a large page: such ones take turns, and
  /// leave processors to all others. The turn ends when the answer begins, or by [#endTurn].
  public void takeTurn() {
    stay.takeTurn();
  }

  /// Gives the turn back: what is computed waits to be sent.
  public void endTurn() {
    stay.endTurn();
  }

  /// Says that this request does nothing but wait from here on: it is no more one of those that are
  /// worked on at a time.
  public void waits() {
    stay.leave();
  }

  /// Names this request in logs and in its answer.
  public String requestId() {
    return requestId;
  }

  /// The id under which a member of a cluster may ask this again; null if none will.
  public @Nullable String operationId() {
    return transport.operationId();
  }

  /// Address and port of the other end.
  public String remoteAddress() {
    return transport.remoteAddress();
  }

  /// The whole body, which may be as long as the listener allows.
  ///
  /// @throws FailureException 413 if it is longer, 408 if it takes too long, 400 if it is broken
  public byte[] bytes() {
    return bytes(transport.bodyBytesMax());
  }

  /// The whole body, which may be `bytesMax` long, whatever the listener allows. While it arrives,
  /// the request is not one of those that are worked on.
  ///
  /// @throws FailureException 413 if it is longer, 408 if it takes too long, 400 if it is broken,
  ///     503 if too many others are worked on when it is there
  public byte[] bytes(int bytesMax) {
    if (transport.contentLength() > bytesMax) {
      throw tooLong(bytesMax);
    }
    boolean hadPlace = stay.leave();
    byte[] whole = readAll(bytesMax);
    if (hadPlace) {
      stay.enter();
    }
    return whole;
  }

  private byte[] readAll(int bytesMax) {
    long deadlineNanos = System.nanoTime() + transport.readTimeout().toNanos();
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (ByteBuffer part = transport.read(deadlineNanos);
        part != null;
        part = transport.read(deadlineNanos)) {
      if (body.size() + (long) part.remaining() > bytesMax) {
        throw tooLong(bytesMax);
      }
      stay.hold((long) BODY_COPIES * part.remaining());
      body.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
    }
    return body.size() == 0 ? NOTHING : body.toByteArray();
  }

  private static FailureException tooLong(int bytesMax) {
    return Failure.of(413, "body_too_long", "The body of the request is too long.")
        .with("bytes_max", bytesMax)
        .raise();
  }

  /// The body while the client sends it; it may be of any length.
  ///
  /// Each read waits for the listener's read time-out at most.
  public InputStream body() {
    BodyStream stream = new BodyStream(transport);
    body = stream;
    return stream;
  }

  /// Whether the client sends a body.
  public boolean hasBody() {
    return transport.contentLength() > 0 || transport.header("Transfer-Encoding") != null;
  }

  /// Whether the client is known to have left. While its body is still read, the reader finds out.
  public boolean clientGone() {
    BodyStream stream = body;
    return (stream == null ? !hasBody() : stream.ended()) && transport.clientGone();
  }

  /// The body line by line while the client sends it; there may be any number of lines.
  ///
  /// @param lineBytesMax length of one line
  public Lines lines(int lineBytesMax) {
    return new Lines(transport, lineBytesMax);
  }

  /// Sets a header of the answer.
  public void setHeader(String name, String value) {
    Header header = new Header(name, value);
    transport.setHeader(header.name(), header.value());
  }

  /// Adds a header to the answer, which may have others of that name.
  public void addHeader(String name, String value) {
    Header header = new Header(name, value);
    transport.addHeader(header.name(), header.value());
  }

  void sharedFor(Duration time) {
    sharedFor = time;
  }

  /// Lets caches keep the answer of a `GET`, if it is a success and sent as a whole.
  ///
  /// @param tag by which it is purged
  public void mayBeKept(String tag) {
    keeping = new Keeping(sharedFor, tag);
  }

  /// Answers with a body.
  public void answer(int status, String contentType, byte[] body) {
    this.status = status;
    transport.setHeader("Content-Type", contentType);
    if (keeping != null && status == 200) {
      this.status = keeping.answer(transport, body);
    } else {
      transport.answer(status, body);
    }
  }

  /// Answers 200 with JSON, which [dev.pinfold.http.json.Json#document] makes.
  public void json(byte[] body) {
    answer(200, "application/json", body);
  }

  /// Answers 200 with JSON that may be long: of such a document a part at a time is in memory, and
  /// waits until the client takes it.
  ///
  /// What `content` throws after its first part breaks the connection.
  public void json(Consumer<JsonWriter> content) {
    LongDocument document = new LongDocument(transport, stay);
    JsonWriter out = new JsonWriter(document);
    try {
      content.accept(out);
      out.endDocument();
      document.end(out.take(), this::json);
    } finally {
      status = document.begun() ? 200 : status;
    }
  }

  /// Answers without a body.
  public void empty(int status) {
    this.status = status;
    transport.answer(status, null);
  }

  /// Answers 200 with the items of `source`, one after the other.
  ///
  /// The trailer `X-Stream-Error` says how it ended: empty if well.
  public void stream(String contentType, WhenEmpty whenEmpty, ItemSource source) {
    if (method().equals("HEAD")) {
      streamHeaders(contentType);
      status = 200;
      transport.answer(200, NOTHING);
      return;
    }
    ItemStream stream = new ItemStream(transport, () -> streamHeaders(contentType));
    String trouble = "";
    try {
      source.produce(stream);
    } catch (RuntimeException e) {
      if (!stream.begun()) {
        throw e;
      }
      trouble = trailerOf(e);
      throw e;
    } finally {
      if (stream.begun()) {
        status = 200;
        stream.end(trouble);
      }
    }
    if (!stream.begun()) {
      switch (whenEmpty) {
        case NO_CONTENT -> empty(204);
        case EMPTY_BODY -> {
          streamHeaders(contentType);
          status = 200;
          transport.begin(200, ItemStream.TRAILER);
          transport.end(NOTHING, 0, 0, "");
        }
      }
    }
  }

  /// Answers as another server does, while it does.
  public void pass(PassedAnswer answer) {
    boolean hasLength = passHeaders(answer);
    status = answer.status();
    boolean hasBody = !method().equals("HEAD") && status != 204 && status != 304;
    transport.begin(status, hasLength || !hasBody ? null : ItemStream.TRAILER);
    byte[] part = new byte[PASSED_BYTES];
    int length = hasBody ? answer.read(part) : -1;
    while (length >= 0) {
      transport.write(part, 0, length);
      length = answer.read(part);
    }
    transport.end(NOTHING, 0, 0, hasBody ? answer.streamError() : "");
  }

  /// Its headers take the place of those that are there already, such as the date.
  ///
  /// @return whether they tell the length of the body
  private boolean passHeaders(PassedAnswer answer) {
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (Header header : answer.headers()) {
      if (header.isOfConnection()) {
        continue;
      }
      if (names.add(header.name())) {
        transport.setHeader(header.name(), header.value());
      } else {
        transport.addHeader(header.name(), header.value());
      }
    }
    return names.contains("Content-Length");
  }

  private void streamHeaders(String contentType) {
    transport.setHeader("Content-Type", contentType);
    transport.setHeader("X-Chunked-Output", "1");
  }

  private String trailerOf(RuntimeException e) {
    String text = ErrorText.sentence(Failures.of(e), requestId);
    byte[] visible = text.getBytes(StandardCharsets.US_ASCII);
    for (int i = 0; i < visible.length; i++) {
      visible[i] = visible[i] < ' ' ? (byte) ' ' : visible[i];
    }
    return new String(visible, StandardCharsets.US_ASCII);
  }
}
