package dev.pinfold.agent.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.base.tls.TlsFailure;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Downloads the listing of a published pinset. Pages are kept in memory, so each later download
/// fetches only those that changed.
///
/// Not thread-safe.
public final class RemotePinset implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int INDEX_BYTES_MAX = 64 << 20;
  private static final int PAGE_BYTES_MAX = 2 << 20;
  private static final int ATTEMPTS = 5;
  private static final int DOWNLOADS = 8;

  /// The memory that a follower needs for each selected pin, with a margin.
  private static final int BYTES_PER_PIN = 500;

  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{32}");
  private static final JsonMapper JSON = new JsonMapper();

  private final URI url;
  private final Set<String> tags;
  private final HttpEndpoint server;
  private final Map<String, List<PublishedPin>> pages = new ConcurrentHashMap<>();
  private final AtomicLong pinCount = new AtomicLong();
  private List<String> index = List.of();
  private @Nullable String version;

  /// @param tags selects the pins with any of these tags; empty to select all
  /// @param tls null to use the JVM's trust store
  public RemotePinset(URI url, Set<String> tags, @Nullable SSLContext tls) {
    this.url = url;
    this.tags = Set.copyOf(tags);
    this.server = new HttpEndpoint(url, TIMEOUT, tls, HttpEndpoint.Option.SYSTEM_PROXY);
  }

  /// Returns the selected pins of one complete listing.
  ///
  /// @throws ProblemException `not_published`, `pinset_unavailable`, `pinset_too_large`
  List<PublishedPin> download() throws InterruptedException {
    try {
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        readIndex();
        if (readPages()) {
          return index.stream()
              .flatMap(page -> pages.getOrDefault(page, List.of()).stream())
              .toList();
        }
      }
      throw new IOException("the listing changes faster than it can be downloaded");
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw (InterruptedException) new InterruptedException().initCause(e);
      }
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.PINSET_UNAVAILABLE,
              "cannot download the pinset at " + url + ": " + reason(e)),
          e);
    }
  }

  private static String reason(IOException failure) {
    TlsFailure tls = TlsFailure.of(failure);
    if (tls != null) {
      return tls.words();
    }
    return failure instanceof JsonProcessingException
        ? "the response is not valid JSON"
        : String.valueOf(failure.getMessage());
  }

  private void readIndex() throws IOException, InterruptedException {
    Deadline preparing = Deadline.in(TIMEOUT);
    while (true) {
      try (Response response = get("", version)) {
        switch (response.status()) {
          case 200 -> {
            index = digests(JSON.readTree(body(response, INDEX_BYTES_MAX)));
            version = response.header("ETag");
            pages.keySet().retainAll(new HashSet<>(index));
            pinCount.set(pages.values().stream().mapToLong(List::size).sum());
            return;
          }
          case 404 ->
              throw new ProblemException(
                  Problem.of(
                      Problem.Kind.NOT_FOUND,
                      ErrorCodes.NOT_PUBLISHED,
                      "no pinset is published at " + url));
          default -> {
            if (response.status() == 304 && version != null) {
              return;
            }
            if (response.status() != 503 || preparing.passed()) {
              throw new IOException("the server returned HTTP " + response.status());
            }
          }
        }
      }
      Thread.sleep(Duration.ofSeconds(5));
    }
  }

  private static List<String> digests(JsonNode index) throws IOException {
    List<String> digests = index.path("pages").valueStream().map(JsonNode::asText).toList();
    if (index.path("format").asInt() != 1
        || !index.path("pages").isArray()
        || !digests.stream().allMatch(DIGEST.asMatchPredicate())) {
      throw new IOException("the response is not a pinset index that this version can read");
    }
    return digests.stream().distinct().toList();
  }

  /// Fetches the missing pages. Returns false if the server has replaced its listing meanwhile.
  private boolean readPages() throws IOException, InterruptedException {
    Queue<String> missing = new ConcurrentLinkedQueue<>();
    index.stream().filter(digest -> !pages.containsKey(digest)).forEach(missing::add);
    Callable<Void> download =
        () -> {
          try {
            for (String digest = missing.poll(); digest != null; digest = missing.poll()) {
              readPage(digest);
            }
            return null;
          } finally {
            missing.clear();
          }
        };
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Void> result : threads.invokeAll(Collections.nCopies(DOWNLOADS, download))) {
        result.get();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e.getCause() instanceof ProblemException problem
          ? problem
          : new IllegalStateException(e);
    }
    return index.stream().allMatch(pages::containsKey);
  }

  private void readPage(String digest) throws IOException {
    try (Response response = get("/" + digest, null)) {
      if (response.status() == 404) {
        return;
      }
      if (response.status() != 200) {
        throw new IOException("the server returned HTTP " + response.status());
      }
      byte[] page = body(response, PAGE_BYTES_MAX);
      if (!sha256(page).startsWith(digest)) {
        throw new IOException("page " + digest + " does not match its digest");
      }
      List<PublishedPin> selected = select(page);
      if (pinCount.addAndGet(selected.size()) > Runtime.getRuntime().maxMemory() / BYTES_PER_PIN) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.PINSET_TOO_LARGE,
                "the pinset does not fit into the Java heap; follow fewer tags, or raise -Xmx in"
                    + " PINFOLD_JAVA_OPTS"));
      }
      pages.put(digest, selected);
    }
  }

  private List<PublishedPin> select(byte[] page) throws IOException {
    List<PublishedPin> selected = new ArrayList<>();
    try (MappingIterator<JsonNode> lines = JSON.readerFor(JsonNode.class).readValues(page)) {
      while (lines.hasNextValue()) {
        JsonNode line = lines.nextValue();
        if (tags.isEmpty()
            || line.path("tags").valueStream().anyMatch(tag -> tags.contains(tag.asText()))) {
          selected.add(
              new PublishedPin(
                  cid(line),
                  !line.path("mode").asText().equals("direct"),
                  Math.max(0, line.path("size_bytes").asLong())));
        }
      }
    }
    return selected;
  }

  /// The daemon would also resolve paths and names, so only a CID is passed to it.
  private static String cid(JsonNode line) throws IOException {
    try {
      return Cid.parse(line.path("cid").asText()).toString();
    } catch (ProblemException e) {
      throw new IOException("the listing contains an invalid CID", e);
    }
  }

  private Response get(String path, @Nullable String known) throws IOException {
    return server.send(
        new Request("GET", path).with("If-None-Match", known).retried(true), Deadline.in(TIMEOUT));
  }

  private static byte[] body(Response response, int bytesMax) throws IOException {
    byte[] body = response.readNBytes(bytesMax + 1);
    if (body.length > bytesMax) {
      throw new IOException("the response is larger than " + bytesMax + " bytes");
    }
    return body;
  }

  /// Returns the name of the daemon's pins that belong to this pinset.
  public String pinName() {
    return "pinfold-follow-" + sha256(url.toString().getBytes(UTF_8)).substring(0, 16);
  }

  private static String sha256(byte[] content) {
    return HexFormat.of().formatHex(Sha256.of(content));
  }

  @Override
  public void close() {
    server.close();
  }
}
