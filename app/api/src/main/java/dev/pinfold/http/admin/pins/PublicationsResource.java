package dev.pinfold.http.admin.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.http.published.Publication;
import dev.pinfold.http.published.Publications;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Services;
import java.util.List;

/// Serves the routes that publish pinsets for followers.
public record PublicationsResource(Publications publications, Services services, Audit audit) {
  private static final int TEXT_CHARS_MAX = 255;

  public void list(Exchange exchange) {
    Parameters.of(exchange);
    List<Publication> all = publications.all();
    exchange.json(
        Json.document(
            json -> {
              json.beginObject().beginArray("publications");
              all.forEach(one -> print(one, json));
              json.endArray().endObject();
            }));
  }

  public void put(Exchange exchange) {
    Parameters.of(exchange);
    Members body = Members.body(exchange);
    body.only("owner", "tag", "all");
    String owner = body.has("owner") ? body.required("owner", TEXT_CHARS_MAX) : null;
    String tag = body.has("tag") ? body.required("tag", TEXT_CHARS_MAX) : null;
    // Publishing everything must be explicit, so that a forgotten field cannot do it.
    if (body.bool("all", false) != (owner == null && tag == null)) {
      throw Members.invalid(
          "$.all", body.bool("all", false), "true if and only if there is no owner and no tag");
    }
    Publication publication =
        new Publication(
            exchange.path("name"),
            owner == null ? null : services.owners().require(owner).number(),
            tag);
    Integer number = publication.owner();
    if (number != null && !Publication.isPublic(number, services)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.OWNER_RESTRICTED,
              "a restricted owner's pins are not published; make them public with"
                  + " \"pinfold owner gateway OWNER --access public\""));
    }
    publications.put(publication);
    String scope =
        (owner == null ? "all owners" : "owner " + owner) + (tag == null ? "" : ", tag " + tag);
    audit.note(
        exchange,
        AuditEvent.Kind.SETTINGS_CHANGED,
        owner,
        "published " + publication.name() + ": " + scope);
    exchange.json(Json.document(json -> print(publication, json)));
  }

  public void remove(Exchange exchange) {
    Parameters.of(exchange);
    String name = exchange.path("name");
    publications.remove(name);
    audit.note(exchange, AuditEvent.Kind.SETTINGS_CHANGED, null, "unpublished " + name);
    exchange.empty(204);
  }

  private void print(Publication publication, JsonWriter json) {
    Integer owner = publication.owner();
    json.beginObject()
        .text("name", publication.name())
        .text("owner", owner == null ? null : services.owners().nameOf(owner))
        .text("tag", publication.tag())
        .bool("active", publication.isActive(services))
        .text("path", "/pinsets/" + publication.name())
        .endObject();
  }
}
