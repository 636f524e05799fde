package dev.pinfold.http;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.error.ErrorText;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.error.Failures;
import dev.pinfold.http.json.JsonLimits;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.http.limit.BodyLimit;
import dev.pinfold.http.limit.RequestPermit;
import dev.pinfold.http.limit.TimeLimit;
import dev.pinfold.http.transport.Header;
import dev.pinfold.http.transport.PassedAnswer;
import dev.pinfold.http.transport.Transport;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A request and its response, as a handler sees them.
/// An exchange is confined to the handler's thread. Headers may be set until the response starts.
/// The handler must respond exactly once.
public final class Exchange {

  private static final byte[] NOTHING = new byte[0];

  /// The buffer size for proxied responses.
  private static final int PASSED_BYTES = 64 << 10;

  /// The memory used per body byte, including the parsed document.
  private static final int BODY_COPIES = 3;

  /// The memory used per parsed JSON value, in addition to its text.
  private static final int VALUE_BYTES = 256;

  private final String api;
  private final Transport transport;
  private final RequestPermit permit;
  private final String requestId;
  private final Query query;
  private @Nullable Principal principal;
  private Supplier<Principal> authentication = this::principal;
  private @Nullable Consumer<Principal> admission;
  private PathMatch match = PathMatch.NONE;
  private BodyLimit limit = BodyLimit.NONE;
  private int status;
  private Duration sharedFor = Duration.ZERO;
  private @Nullable CacheHeaders cacheHeaders;
  private @Nullable BodyStream body;
  private @Nullable TimeLimit timeLimit;
  private volatile boolean readWhole;

  Exchange(String api, Transport transport, String requestId, Query query, RequestPermit permit) {
    this.api = api;
    this.transport = transport;
    this.permit = permit;
    this.requestId = requestId;
    this.query = query;
  }

  /// @param again authenticates the request again, or throws
  void authenticated(Principal asking, Supplier<Principal> again) {
    principal = asking;
    authentication = again;
  }

  /// @param limits applies the API's limits to a caller, or throws
  void admittedBy(Consumer<Principal> limits) {
    admission = limits;
  }

  /// Sets the caller of a route with [Access#URL_SECRET], and applies the caller's rate and
  /// concurrency limits. The handler calls this once, before it reads the body.
  /// @param caller checks the secret and returns its owner, or throws; [#principalNow] repeats it
  /// @throws FailureException 429 or 503 if a limit rejects the request
  public void actAs(Supplier<Principal> caller) {
    authenticated(caller.get(), caller);
    Objects.requireNonNull(admission).accept(principal());
  }

  void matched(PathMatch found, BodyLimit declared) {
    match = found;
    limit = declared;
  }

  void limitedBy(TimeLimit started) {
    timeLimit = started;
  }

  /// Cancels the request if its client disconnects after sending the whole [#body]. An earlier
  /// disconnect fails a read instead, so the handler can still apply what has arrived.
  public void cancelOnDisconnect() {
    BodyStream stream = Objects.requireNonNull(body);
    Objects.requireNonNull(timeLimit).watch(() -> stream.hasArrived() && transport.clientGone());
  }

  /// Returns the response status, or 0 before the response starts.
  int status() {
    return status;
  }

  /// Returns the method in upper case. HEAD requests go to the GET handler, and the response body
  /// is dropped.
  public String method() {
    return transport.method();
  }

  /// Returns the name of the API whose port received the request.
  public String api() {
    return api;
  }

  /// Returns the path as sent, without decoding.
  public String rawPath() {
    return transport.rawPath();
  }

  /// The pattern of the route, such as `/pins/{cid}`.
  public String route() {
    return match.pattern();
  }

  /// Returns the decoded value of the path parameter `{name}`.
  /// @throws IllegalArgumentException if the route has no such parameter
  public String path(String name) {
    return match.value(name);
  }

  /// Returns the one or more decoded segments that match `{name...}`. An encoded slash stays within
  /// its segment.
  /// @throws IllegalArgumentException if the route has no such parameter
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

  /// Returns the query string as sent.
  public @Nullable String rawQuery() {
    return transport.rawQuery();
  }

  /// Returns the authenticated caller.
  /// @throws IllegalStateException on an open route
  public Principal principal() {
    if (principal == null) {
      throw new IllegalStateException("The route " + route() + " is open and has no principal");
    }
    return principal;
  }

  /// Authenticates the caller again. Streams use this because they may outlive a token.
  /// @throws FailureException 401 if the credentials are no longer valid
  public Principal principalNow() {
    return authentication.get();
  }

  /// Reserves memory for data about to be read, such as a page of pins, until the request ends.
  /// @throws FailureException 503 if the memory does not become available in time
  public void hold(long bytes) {
    permit.hold(bytes);
  }

  /// Reserves memory if that needs no waiting, and returns whether it did.
  public boolean tryHold(long bytes) {
    return permit.tryHold(bytes);
  }

  /// Releases reserved memory before the request ends.
  public void release(long bytes) {
    permit.release(bytes);
  }

  /// Waits for a CPU slot before long computation, such as rendering a large page. The slots are
  /// limited so that other requests keep some processors. The slot is released when the response
  /// starts, or by [#endTurn].
  public void takeTurn() {
    permit.takeTurn();
  }

  /// Releases the CPU slot, typically before waiting to send.
  public void endTurn() {
    permit.endTurn();
  }

  /// Removes this request from the in-flight count, because it only waits from now on.
  public void waits() {
    permit.idle();
  }

  /// Returns the ID that identifies this request in logs and in the response.
  public String requestId() {
    return requestId;
  }

  /// Returns the ID under which a cluster member may retry this request, or null.
  public @Nullable String operationId() {
    return transport.operationId();
  }

  /// Returns the client's address and port.
  public String remoteAddress() {
    return transport.remoteAddress();
  }

  /// Returns the route's body limit.
  /// @throws IllegalStateException if the route declares another form
  public BodyLimit bodyLimit(BodyLimit.Form form) {
    if (limit.form() != form) {
      throw new IllegalStateException("The route " + route() + " declares no " + form + " body");
    }
    return limit;
  }

  /// Reads the whole body. The request does not count as in flight while the body arrives.
  /// @throws FailureException 413 if it is too large, 408 on timeout, 400 if it is malformed, 503
  ///     if the in-flight limit is reached afterwards
  public byte[] bytes() {
    int declared = bodyLimit(BodyLimit.Form.WHOLE).bytesMax();
    int bytesMax = declared == 0 ? transport.bodyBytesMax() : declared;
    if (transport.contentLength() > bytesMax) {
      throw tooLong(bytesMax);
    }
    boolean hadPlace = permit.leave();
    byte[] whole = readAll(bytesMax);
    readWhole = true;
    if (hadPlace) {
      permit.enter();
    }
    permit.hold((long) VALUE_BYTES * Math.min(commas(whole), JsonLimits.valuesMax(bytesMax)));
    return whole;
  }

  /// Estimates the number of JSON values.
  private static int commas(byte[] body) {
    int commas = 0;
    for (byte b : body) {
      commas += b == ',' ? 1 : 0;
    }
    return commas;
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
      permit.hold((long) BODY_COPIES * part.remaining());
      body.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
    }
    return body.size() == 0 ? NOTHING : body.toByteArray();
  }

  private static FailureException tooLong(int bytesMax) {
    return Failure.of(413, ErrorCodes.BODY_TOO_LONG, "The request body is too large.")
        .with("bytes_max", bytesMax)
        .raise();
  }

  /// Returns the body as a stream of unlimited length.
  /// The listener's read timeout applies to each read.
  public InputStream body() {
    bodyLimit(BodyLimit.Form.STREAMED);
    BodyStream stream = new BodyStream(transport);
    body = stream;
    return stream;
  }

  /// Returns whether the request has a body.
  public boolean hasBody() {
    return transport.contentLength() > 0 || transport.header("Transfer-Encoding") != null;
  }

  /// Returns whether the client is known to have disconnected. While the body is being read, its
  /// reader detects that instead.
  public boolean clientGone() {
    BodyStream stream = body;
    return (stream == null ? readWhole || !hasBody() : stream.ended()) && transport.clientGone();
  }

  /// Returns the body as a stream of any number of lines.
  public Lines lines() {
    return new Lines(transport, permit, bodyLimit(BodyLimit.Form.LINES).bytesMax());
  }

  /// Sets a response header.
  public void setHeader(String name, String value) {
    Header header = new Header(name, value);
    transport.setHeader(header.name(), header.value());
  }

  /// Adds a response header, keeping others with the same name.
  public void addHeader(String name, String value) {
    Header header = new Header(name, value);
    transport.addHeader(header.name(), header.value());
  }

  void sharedFor(Duration time) {
    sharedFor = time;
  }

  /// Makes a `GET` response cacheable if it has status 200 and is not streamed.
  /// @param tag the cache tag for purging
  public void mayBeKept(String tag) {
    cacheHeaders = new CacheHeaders(sharedFor, tag);
  }

  /// Sends a response with a body.
  public void answer(int status, String contentType, byte[] body) {
    this.status = status;
    transport.setHeader("Content-Type", contentType);
    if (cacheHeaders != null && status == 200) {
      this.status = cacheHeaders.answer(transport, body);
    } else {
      transport.answer(status, body);
    }
  }

  /// Sends status 200 with JSON from [dev.pinfold.http.json.Json#document].
  public void json(byte[] body) {
    answer(200, "application/json", body);
  }

  /// Sends status 200 with a possibly large JSON document. Only one chunk is in memory at a time,
  /// and writing blocks until the client reads it.
  /// If `content` throws after the first chunk, the connection is aborted.
  public void json(Consumer<JsonWriter> content) {
    LongDocument document = new LongDocument(transport, permit);
    JsonWriter out = new JsonWriter(document);
    try {
      content.accept(out);
      out.endDocument();
      document.end(out.take(), this::json);
    } finally {
      status = document.begun() ? 200 : status;
    }
  }

  /// Sends a response without a body.
  public void empty(int status) {
    this.status = status;
    transport.answer(status, null);
  }

  /// Sends status 200 and streams the items of `source`.
  /// The trailer `X-Stream-Error` carries any error, and is empty on success.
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

  /// Streams an upstream server's response to the client.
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

  /// Copies the upstream headers, which replace existing ones such as `Date`.
  /// @return whether they include the content length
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
