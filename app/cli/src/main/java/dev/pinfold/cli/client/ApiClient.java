package dev.pinfold.cli.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.pinfold.base.Backoff;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PathSegment;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.Json;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.http.limit.RequestPermit;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A client for one API of a server. Error responses become problems with the server's message.
///
/// Not thread-safe.
public final class ApiClient {

  private static final Duration LOOK = Duration.ofHours(1);
  private static final int ATTEMPTS_MAX = 20;
  private static final Duration RETRY_DELAY_MAX = Duration.ofSeconds(2);

  /// Never signalled; for callers that end an exchange by other means.
  private static final Interruption NEVER = new Interruption();

  private final List<Access> servers;
  private Access access;

  ApiClient(Access access) {
    this(List.of(access));
  }

  ApiClient(List<Access> servers) {
    this.servers = servers;
    this.access = ServerChoice.of(servers);
  }

  /// Chooses again among the servers that the user has listed, after one has failed.
  public void failOver() {
    access = ServerChoice.of(servers);
  }

  Access access() {
    return access;
  }

  /// Percent-encodes a URL component.
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// Encodes a name as one path segment.
  public static String segment(String name) {
    return PathSegment.of(name);
  }

  /// Sends a request and returns its JSON response, or null if the response is empty.
  public @Nullable JsonNode ask(String method, String path, @Nullable String body) {
    JsonNode[] only = new JsonNode[1];
    stream(method, path, body, Long.MAX_VALUE, value -> only[0] = value);
    return only[0];
  }

  /// Returns the JSON document at a path.
  public JsonNode get(String path) {
    return send("GET", path, null);
  }

  /// Sends a request whose response must be a JSON document.
  ///
  /// @param body a value for [Json#text], or null for no body
  public JsonNode send(String method, String path, @Nullable Object body) {
    JsonNode response = ask(method, path, body == null ? null : Json.text(body));
    if (response == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.EMPTY_ANSWER,
              "the server returned an empty response"));
    }
    return response;
  }

  /// Returns the elements of a paged list. Each page is requested when the stream reaches it.
  ///
  /// @param path the path of the first page
  /// @param cursor the query parameter that takes the `next` field of the previous page
  /// @param field the name of the array in each page
  public Stream<JsonNode> pages(String path, String cursor, String field) {
    String next = path + (path.contains("?") ? "&" : "?") + cursor + "=";
    return Stream.iterate(
            get(path),
            page -> !page.isMissingNode(),
            page ->
                page.hasNonNull("next")
                    ? get(next + encode(page.path("next").asText()))
                    : MissingNode.getInstance())
        .flatMap(page -> page.path(field).valueStream());
  }

  /// Sends a request and streams the JSON documents of its response.
  public void lines(String method, String path, Consumer<JsonNode> each) {
    lines(method, path, Long.MAX_VALUE, each);
  }

  /// Sends a request with a body, and streams the JSON documents of its response.
  public void lines(String method, String path, String body, Consumer<JsonNode> each) {
    stream(method, path, body, Long.MAX_VALUE, each);
  }

  /// Streams at most `max` JSON documents of the response.
  public void lines(String method, String path, long max, Consumer<JsonNode> each) {
    stream(method, path, null, max, each);
  }

  private void stream(
      String method, String path, @Nullable String body, long max, Consumer<JsonNode> each) {
    try (InputStream in = open(method, path, body)) {
      read(in, max, each);
    } catch (IOException e) {
      throw ConnectionErrors.of(access, e);
    }
  }

  /// Sends a request and returns the body of a successful response.
  public InputStream open(String method, String path, @Nullable String body) {
    HttpEndpoint endpoint = access.endpoint();
    try {
      Response response =
          checked(
              sendWithRetries(endpoint, new Request(method, path).body(body == null ? "" : body)));
      return new FilterInputStream(response) {
        @Override
        public void close() {
          endpoint.close();
        }
      };
    } catch (IOException e) {
      endpoint.close();
      throw ConnectionErrors.of(access, e);
    } catch (RuntimeException e) {
      endpoint.close();
      throw e;
    }
  }

  private Response call(HttpEndpoint endpoint, Request request) throws IOException {
    return checked(access.send(endpoint, request));
  }

  /// Repeats a request while an overloaded server rejects it without starting it.
  private Response sendWithRetries(HttpEndpoint endpoint, Request request) throws IOException {
    for (int attempt = 1; ; attempt++) {
      Response response = access.send(endpoint, request);
      if (response.header(RequestPermit.NOT_STARTED) == null || attempt == ATTEMPTS_MAX) {
        return response;
      }
      response.close();
      try {
        Thread.sleep(Backoff.jitter(RETRY_DELAY_MAX, ThreadLocalRandom.current()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ProblemException(Interruption.problem("interrupted"), e);
      }
    }
  }

  Response checked(Response response) throws IOException {
    if (response.status() >= 400) {
      throw new ErrorResponses(access).of(response.status(), response);
    }
    return response;
  }

  /// A request body that ends where reading it fails, so that the server reports on the part that
  /// was read.
  static final class PartialBody extends FilterInputStream {
    private volatile @Nullable Exception failure;

    PartialBody(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] bytes, int from, int length) {
      try {
        return in.read(bytes, from, length);
      } catch (IOException | RuntimeException e) {
        failure = e;
        return -1;
      }
    }

    void requireWhole() throws IOException {
      if (failure instanceof IOException e) {
        throw e;
      }
      if (failure instanceof RuntimeException e) {
        throw e;
      }
    }
  }

  /// Streams a request body of any length while passing response lines to `each`.
  public void exchange(String method, String path, InputStream body, Consumer<JsonNode> each) {
    exchange(method, path, body, each, NEVER);
  }

  /// Streams a request and its response, aborting on a shutdown request.
  public void exchange(
      String method,
      String path,
      InputStream body,
      Consumer<JsonNode> each,
      Interruption interruption) {
    PartialBody partial = new PartialBody(body);
    try (HttpEndpoint endpoint = access.endpoint();
        Watch _ = Watch.of(interruption, endpoint)) {
      read(call(endpoint, new Request(method, path).body(partial, -1)), Long.MAX_VALUE, each);
      partial.requireWhole();
    } catch (InterruptedIOException e) {
      throw new ProblemException(Interruption.problem("interrupted"), e);
    } catch (IOException e) {
      throw interruption.isRequested()
          ? new ProblemException(Interruption.problem("interrupted"), e)
          : ConnectionErrors.of(access, e);
    }
  }

  /// Streams a request body of the given type, and returns the JSON response.
  ///
  /// @throws IOException if the body cannot be read
  public JsonNode upload(
      String path, String contentType, InputStream body, Interruption interruption)
      throws IOException {
    PartialBody partial = new PartialBody(body);
    Request request = new Request("POST", path).with("Content-Type", contentType).body(partial, -1);
    JsonNode response;
    try (HttpEndpoint endpoint = access.endpoint();
        Watch _ = Watch.of(interruption, endpoint)) {
      response = readOne(call(endpoint, request));
    } catch (ProblemException e) {
      // The server rejects a body that ends early, but the local failure is the cause.
      partial.requireWhole();
      throw e;
    } catch (IOException e) {
      throw interruption.isRequested()
          ? new ProblemException(Interruption.problem("interrupted"), e)
          : ConnectionErrors.of(access, e);
    }
    partial.requireWhole();
    return response;
  }

  /// Closes the connection on a shutdown request, because a busy server may send nothing for longer
  /// than the shutdown timeout.
  record Watch(Thread thread) implements AutoCloseable {

    static Watch of(Interruption interruption, HttpEndpoint endpoint) {
      return new Watch(
          Thread.startVirtualThread(() -> {
            try {
              boolean requested = false;
              while (!requested) {
                requested = interruption.await(LOOK);
              }
              endpoint.close();
            } catch (InterruptedException _) {
              // The exchange is over.
            }
          }));
    }

    @Override
    public void close() {
      thread.interrupt();
    }
  }

  /// Reads a response that must have one JSON document.
  JsonNode readOne(InputStream in) throws IOException {
    List<JsonNode> documents = new ArrayList<>();
    read(in, 1, documents::add);
    if (documents.isEmpty()) {
      throw new ProblemException(new ErrorResponses(access).otherApi());
    }
    return documents.getFirst();
  }

  private void read(InputStream in, long max, Consumer<JsonNode> each) throws IOException {
    try (JsonParser parser = Json.parser(in)) {
      JsonNode next = Json.read(parser);
      for (long count = 1; next != null; count++) {
        each.accept(next);
        next = count < max ? Json.read(parser) : null;
      }
    } catch (JsonProcessingException e) {
      throw new ProblemException(new ErrorResponses(access).otherApi(), e);
    }
  }
}
