package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.model.RequestId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The pin requests of a token's owner. It uses only the `/v1` routes that the public port serves.
record OwnerRequests(ApiClient api, String owner) {

  private static final String PATH = "/v1/requests";

  /// Returns null if the command must use the IPFS Cluster API, because the user has selected that
  /// API or the token is an operator's.
  static @Nullable OwnerRequests connect(ServerOptions server) {
    if (!server.prefersAdmin()) {
      return null;
    }
    ApiClient api = server.admin();
    String owner = api.get("/v1/session").path("owner").textValue();
    return owner == null ? null : new OwnerRequests(api, owner);
  }

  /// Lists the requests that match the parameters of `GET /v1/pins`, newest first.
  Stream<JsonNode> list(Map<String, ? extends @Nullable Object> filter) {
    Map<String, @Nullable Object> query = new LinkedHashMap<>(filter);
    query.put("owner", owner);
    query.put("errors", true);
    query.put("sizes", true);
    return api.pages("/v1/pins" + PinPaths.query(query), "cursor", "pins");
  }

  /// Returns the requests for exactly this CID.
  List<JsonNode> ofCid(String cid) {
    return list(Map.of("cid", cid)).toList();
  }

  /// Returns the request with an ID, or the requests for a CID in either version (v0 or v1).
  List<JsonNode> find(String argument) {
    RequestId id = RequestId.parse(argument.strip()).orElse(null);
    if (id != null) {
      return list(PinArguments.createdWith(id))
          .filter(request -> request.path("id").asText().equals(id.toString()))
          .toList();
    }
    String cid = CidText.of(argument);
    List<JsonNode> found = ofCid(cid);
    String other = CidText.otherVersion(cid);
    return found.isEmpty() && other != null ? ofCid(other) : found;
  }

  /// Like [#find], but requires at least one request.
  ///
  /// @throws ProblemException `not_pinned`
  List<JsonNode> require(String argument) {
    List<JsonNode> found = find(argument);
    if (found.isEmpty()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NOT_PINNED,
              owner + " has no pin request for " + argument));
    }
    return found;
  }

  /// Creates the owner's request for a CID, or replaces the options of the existing one.
  ///
  /// @param change the options, as in `PATCH /v1/requests/{id}`
  JsonNode add(String cid, Map<String, @Nullable Object> change, ClassOptions storage) {
    Map<String, Object> body = Json.object("owner", owner, "cid", cid, "change", change);
    body.putAll(Json.given("class", storage.storageClass, "tier", storage.tier));
    try {
      return api.send("POST", PATH, body);
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.PINNED_ALREADY)) {
        throw e;
      }
      JsonNode existing =
          ofCid(cid).stream()
              .filter(request -> request.path("keyed").asBoolean())
              .findFirst()
              .orElseThrow(() -> e);
      for (String field : List.of("class", "tier")) {
        if (body.containsKey(field) && !existing.path(field).asText().equals(body.get(field))) {
          throw new ProblemException(
              Problem.of(
                      Problem.Kind.INVALID,
                      ErrorCodes.PINNED_ALREADY,
                      "cannot change the " + field + " of the existing request for " + cid)
                  .with(NextStep.DETAIL, "omit --" + field + ", or ask the operator to change it"),
              e);
        }
      }
      return replaceOptions(existing, change);
    }
  }

  private JsonNode replaceOptions(JsonNode existing, Map<String, @Nullable Object> change) {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    body.putAll(Json.object("name", "", "priority", "normal", "origins", List.of()));
    body.put("never_expire", !change.containsKey("expire_in"));
    // The server removes entries before it adds the new ones.
    body.put("remove_tags", existing.path("tags"));
    body.put(
        "remove_metadata",
        existing.path("metadata").propertyStream().map(Map.Entry::getKey).toList());
    body.putAll(change);
    return api.send("PATCH", path(existing), body);
  }

  JsonNode remove(JsonNode request) {
    return api.send("DELETE", path(request), null);
  }

  private static String path(JsonNode request) {
    return PATH + "/" + ApiClient.segment(request.path("id").asText());
  }
}
