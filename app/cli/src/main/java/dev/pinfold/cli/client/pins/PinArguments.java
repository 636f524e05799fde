package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.client.admin.OwnerCommand;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.Rfc3339;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Resolves command arguments to pins. An argument is a CID in any form, or a request ID from the
/// Pinning Service API.
final class PinArguments {

  private PinArguments() {}

  /// Resolves an argument to a CID.
  static String cid(String text, ServerOptions server) {
    return RequestId.parse(text.strip())
        .map(request -> requested(request, server.admin()))
        .orElseGet(() -> CidText.of(text));
  }

  /// Resolves an argument to a CID or an IPFS path.
  static String cidOrPath(String text, ServerOptions server) {
    return RequestId.parse(text.strip()).isPresent() ? cid(text, server) : CidText.pathOf(text);
  }

  static List<String> cids(List<String> texts, ServerOptions server) {
    List<String> cids = new ArrayList<>();
    texts.forEach(text -> cids.add(cid(text, server)));
    return cids;
  }

  /// Returns a filter for the millisecond in which a request was created, which its ID contains.
  static Map<String, @Nullable Object> createdWith(RequestId id) {
    Map<String, @Nullable Object> query = new LinkedHashMap<>();
    query.put("after", Rfc3339.format(Instant.ofEpochMilli(id.millis() - 1)));
    query.put("before", Rfc3339.format(Instant.ofEpochMilli(id.millis() + 1)));
    return query;
  }

  /// Finds the CID of a request of any owner.
  private static String requested(RequestId id, ApiClient admin) {
    Map<String, @Nullable Object> query = createdWith(id);
    query.put("limit", 1_000);
    String[] cid = {null};
    OwnerCommand.each(
        admin,
        owner -> {
          query.put("owner", owner.path("name").asText());
          JsonNode page = admin.get("/v1/pins" + PinPaths.query(query));
          for (JsonNode request : page.path("pins")) {
            if (request.path("id").asText().equals(id.toString())) {
              cid[0] = request.path("cid").asText();
            }
          }
          return cid[0] == null;
        });
    if (cid[0] == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.REQUEST_NOT_FOUND,
              "pin request not found: " + id));
    }
    return cid[0];
  }
}
