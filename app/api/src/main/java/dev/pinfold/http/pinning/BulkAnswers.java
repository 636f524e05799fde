package dev.pinfold.http.pinning;

import dev.pinfold.base.Problem;
import dev.pinfold.http.LineBatches.Line;
import dev.pinfold.http.exchange.IgnoredInput;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the response lines of a batch by position. Not thread-safe.
final class BulkAnswers {

  private static final Logger LOG = LoggerFactory.getLogger(BulkAnswers.class);

  private final List<Line> batch;
  private final String requestId;
  private final byte[][] documents;
  private final List<PinRequest> pins = new ArrayList<>();
  private final List<Integer> places = new ArrayList<>();
  private final Map<Long, List<String>> ignoredByLine = new HashMap<>();

  /// @param requestId the bulk request's ID in the log
  BulkAnswers(List<Line> batch, String requestId) {
    this.batch = batch;
    this.requestId = requestId;
    this.documents = new byte[batch.size()][];
  }

  /// Parses a line. Its response will list the fields that are not in `used`.
  JsonObject parse(Line line, Set<String> used) {
    JsonObject object = Json.parse(line.bytes()).asObject();
    IgnoredInput ignored = new IgnoredInput();
    ignored.addFields(object, used);
    ignoredByLine.put(line.number(), ignored.list());
    return object;
  }

  /// `{"line":n,"pin":{...}}`
  void pin(int place, PinRequest request) {
    pins.add(request);
    places.add(place);
  }

  /// `{"line":n,"requestid":"..."}`
  void released(int place, RequestId id) {
    documents[place] =
        Json.document(
            json ->
                json.beginObject()
                    .number("line", batch.get(place).number())
                    .text("requestid", id.toString())
                    .endObject());
  }

  /// `{"line":n,"error":{...}}`, with the error that a single request would get.
  void refuse(int place, Problem problem) {
    long line = batch.get(place).number();
    if (problem.kind().isDefect()) {
      LOG.atError()
          .addKeyValue("request_id", requestId)
          .addKeyValue("line", line)
          .addKeyValue("code", problem.code())
          .addKeyValue("details", problem.details())
          .log("A bulk request line failed with an internal error; request_id={}", requestId);
    }
    byte[] error = Refusals.SHAPE.body(Refusals.of(problem), requestId);
    documents[place] =
        merge(Json.document(json -> json.beginObject().number("line", line).endObject()), error);
  }

  /// Joins the fields of two non-empty JSON objects.
  private static byte[] merge(byte[] first, byte[] second) {
    int brace = first.length - 1;
    while (first[brace] != '}') {
      brace--;
    }
    byte[] merged = Arrays.copyOf(first, brace + second.length);
    System.arraycopy(second, 0, merged, brace, second.length);
    merged[brace] = ',';
    return merged;
  }

  /// Returns all response lines. Every line must have a result.
  List<byte[]> documents(PinStatusJson json) {
    List<Long> numbers = places.stream().map(place -> batch.get(place).number()).toList();
    List<byte[]> written = json.lines(pins, numbers);
    for (int i = 0; i < written.size(); i++) {
      documents[places.get(i)] = written.get(i);
    }
    for (int i = 0; i < documents.length; i++) {
      List<String> ignored = ignoredByLine.getOrDefault(batch.get(i).number(), List.of());
      if (!ignored.isEmpty()) {
        documents[i] =
            merge(
                documents[i],
                Json.document(out -> out.beginObject().texts("ignored", ignored).endObject()));
      }
    }
    return List.of(documents);
  }
}
