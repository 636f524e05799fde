package dev.pinfold.cli.client.transfer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.files.JsonDocuments;
import dev.pinfold.files.JsonDocuments.Document;
import dev.pinfold.http.exchange.PinLists;
import dev.pinfold.http.limit.RequestPermit;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A client for the REST API of the IPFS Cluster, of any version, that pins are imported from.
/// Only a complete listing is accepted.
final class SourceCluster {

  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration CONNECT = Duration.ofSeconds(10);

  /// The read timeout during a listing.
  private static final Duration SILENCE = Duration.ofMinutes(5);

  private static final int ERROR_BYTES_MAX = 1 << 10;

  private final URI base;
  private final @Nullable String credentials;

  /// @param credentials `USER:PASSWORD`, or null if the cluster needs none
  SourceCluster(URI base, @Nullable String credentials) {
    this.base = base;
    this.credentials = credentials;
  }

  /// Lists the pinset.
  ///
  /// @param each receives each CID and its pin as one line of JSON
  /// @throws ProblemException if the listing is incomplete
  void pins(BiConsumer<String, String> each) {
    Request request =
        new Request("GET", "/allocations?filter=all").with(RequestPermit.WAIT, "true");
    if (credentials != null) {
      byte[] bytes = credentials.getBytes(StandardCharsets.UTF_8);
      request = request.with("Authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
    }
    try (HttpEndpoint cluster =
        new HttpEndpoint(base, CONNECT, null, HttpEndpoint.Option.SYSTEM_PROXY)) {
      Response response = cluster.send(request, Deadline.idle(SILENCE));
      if (response.status() != 200 && response.status() != 204) {
        throw refused(response.status(), response);
      }
      try {
        read(PinLists.documents(response), each);
      } catch (ProblemException e) {
        String reason =
            e.getCause() instanceof Response.StreamErrorException late
                ? "the listing was interrupted: " + late.getMessage()
                : e.problem().message();
        throw new ProblemException(failed(reason).problem(), e);
      }
    } catch (IOException e) {
      throw new ProblemException(failed(String.valueOf(e.getMessage())).problem(), e);
    }
  }

  private void read(JsonDocuments documents, BiConsumer<String, String> each) {
    for (Document next = documents.next(); next != null; next = documents.next()) {
      JsonNode pin;
      try {
        pin = JSON.readTree(next.bytes());
      } catch (IOException e) {
        throw new ProblemException(notAPin(), e);
      }
      JsonNode cid = pin.path("cid").isObject() ? pin.path("cid").path("/") : pin.path("cid");
      if (!cid.isTextual()) {
        throw new ProblemException(notAPin());
      }
      each.accept(cid.textValue(), pin.toString());
    }
  }

  private static Problem notAPin() {
    return Problem.of(
        Problem.Kind.UNAVAILABLE,
        ErrorCodes.NOT_A_PIN,
        "the response is not an IPFS Cluster pin listing");
  }

  private ProblemException refused(int status, InputStream answer) throws IOException {
    String text = new String(answer.readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8).strip();
    String message = text;
    try {
      message = JSON.readTree(text).path("message").asText(text);
    } catch (JsonProcessingException _) {
      // Not JSON, probably from a proxy: report the body as it is.
    }
    ProblemException failed = failed("HTTP " + status + " " + message);
    return status == 401 || status == 403
        ? new ProblemException(
            failed
                .problem()
                .with(
                    NextStep.DETAIL,
                    "pass a file that contains USER:PASSWORD with --basic-auth-file FILE"))
        : failed;
  }

  private ProblemException failed(String why) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.OLD_CLUSTER_FAILED,
            "cannot list the pins of " + base + ": " + why));
  }
}
