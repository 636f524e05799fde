package dev.pinfold.cli.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.Json;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One API of a server. Errors of the server become problems with its message.
///
/// Used by one thread.
public final class ApiClient {

  private static final Duration LOOK = Duration.ofHours(1);

  /// For who ends an exchange in another way.
  private static final Interruption NEVER = new Interruption();

  private final Access access;

  ApiClient(Access access) {
    this.access = access;
  }

  /// A text as a part of a URL.
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// Encodes a name as one path segment. `.` and `..` get a `~` prefix, which the server removes,
  /// because a proxy would otherwise resolve them to another route.
  public static String segment(String name) {
    return name.equals(".") || name.equals("..") ? "~" + name : encode(name);
  }

  /// An answer that is one JSON document; null if it is empty.
  public @Nullable JsonNode ask(String method, String path, @Nullable String body) {
    JsonNode[] only = new JsonNode[1];
    send(method, path, body, Long.MAX_VALUE, value -> only[0] = value);
    return only[0];
  }

  /// An answer of many JSON documents.
  void lines(String method, String path, Consumer<JsonNode> each) {
    lines(method, path, Long.MAX_VALUE, each);
  }

  /// Likewise; reads no more than so many.
  void lines(String method, String path, long max, Consumer<JsonNode> each) {
    send(method, path, null, max, each);
  }

  private void send(
      String method, String path, @Nullable String body, long max, Consumer<JsonNode> each) {
    try (InputStream in = open(method, path, body)) {
      read(in, max, each);
    } catch (IOException e) {
      throw NoAnswer.of(access, e);
    }
  }

  /// The bytes of an answer that is no error.
  InputStream open(String method, String path, @Nullable String body) {
    try {
      DuplexExchange exchange = access.connect();
      try {
        byte[] bytes = body == null ? new byte[0] : body.getBytes(StandardCharsets.UTF_8);
        InputStream answer =
            exchange.send(method, access.base().getRawPath() + path, access.headers(), bytes);
        if (exchange.status() >= 400) {
          throw new Refusal(access).of(exchange.status(), answer);
        }
        return new Answer(answer, exchange);
      } catch (IOException | RuntimeException e) {
        exchange.close();
        throw e;
      }
    } catch (IOException e) {
      throw NoAnswer.of(access, e);
    }
  }

  /// An answer whose end is that of its exchange.
  private static final class Answer extends FilterInputStream {
    private final DuplexExchange exchange;

    Answer(InputStream in, DuplexExchange exchange) {
      super(in);
      this.exchange = exchange;
    }

    @Override
    public void close() throws IOException {
      exchange.close();
    }
  }

  /// Sends a body of any length; takes the lines of the answer as they come.
  public void exchange(String method, String path, InputStream body, Consumer<JsonNode> each) {
    exchange(method, path, body, each, NEVER);
  }

  /// Likewise, until the command is to end.
  void exchange(
      String method,
      String path,
      InputStream body,
      Consumer<JsonNode> each,
      Interruption interruption) {
    try (DuplexExchange exchange = access.connect();
        Watch _ = Watch.of(interruption, exchange);
        InputStream in =
            exchange.send(method, access.base().getRawPath() + path, access.headers(), body)) {
      if (exchange.status() >= 400) {
        throw new Refusal(access).of(exchange.status(), in);
      }
      read(in, Long.MAX_VALUE, each);
      exchange.requireWholeBody();
    } catch (InterruptedIOException e) {
      throw new ProblemException(Interruption.problem("interrupted"), e);
    } catch (IOException e) {
      throw interruption.isRequested()
          ? new ProblemException(Interruption.problem("interrupted"), e)
          : NoAnswer.of(access, e);
    }
  }

  /// Breaks an exchange off when the command is to end: a server that is busy may say nothing for
  /// longer than the process waits.
  private record Watch(Thread thread) implements AutoCloseable {

    static Watch of(Interruption interruption, DuplexExchange exchange) {
      return new Watch(
          Thread.startVirtualThread(
              () -> {
                try {
                  boolean requested = false;
                  while (!requested) {
                    requested = interruption.await(LOOK);
                  }
                  exchange.close();
                } catch (InterruptedException | IOException _) {
                  // The exchange is over.
                }
              }));
    }

    @Override
    public void close() {
      thread.interrupt();
    }
  }

  private void read(InputStream in, long max, Consumer<JsonNode> each) throws IOException {
    try (JsonParser parser = Json.parser(in)) {
      JsonNode next = Json.read(parser);
      for (long count = 1; next != null; count++) {
        each.accept(next);
        next = count < max ? Json.read(parser) : null;
      }
    } catch (JsonProcessingException e) {
      throw new ProblemException(new Refusal(access).otherApi(), e);
    }
  }
}
