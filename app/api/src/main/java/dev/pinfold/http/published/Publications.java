package dev.pinfold.http.published;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Stores the definitions of the published pinsets. Thread-safe.
public record Publications(Registry registry) {
  private static final int COUNT_MAX = 100;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /// Returns all publications, sorted by name.
  public List<Publication> all() {
    List<Publication> all = new ArrayList<>();
    RecordKind.PUBLICATIONS.forEach(registry, (name, json) -> all.add(decode(name, json)));
    return all;
  }

  /// Creates or replaces a publication.
  ///
  /// @throws ProblemException `invalid_publication`, `too_many_publications`
  public void put(Publication publication) {
    String name = publication.name();
    if (!NAME.matcher(name).matches()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_PUBLICATION,
              "a pinset's name must consist of 1 to 64 letters, digits, '.', '_' or '-', and begin"
                  + " with a letter or digit"));
    }
    if (RecordKind.PUBLICATIONS.get(registry, name) == null
        && RecordKind.PUBLICATIONS.list(registry, "", COUNT_MAX).size() == COUNT_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.TOO_MANY_PUBLICATIONS,
                  "the maximum number of pinsets are published; remove one first")
              .with("allowed", COUNT_MAX));
    }
    RecordKind.PUBLICATIONS.put(registry, name, encode(publication));
  }

  /// Removes a publication.
  ///
  /// @throws ProblemException `not_published`
  public void remove(String name) {
    if (!NAME.matcher(name).matches() || !RecordKind.PUBLICATIONS.remove(registry, name)) {
      throw notPublished();
    }
  }

  static ProblemException notPublished() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.NOT_FOUND,
            ErrorCodes.NOT_PUBLISHED,
            "no pinset is published under this name"));
  }

  private static byte[] encode(Publication publication) {
    Integer owner = publication.owner();
    return Json.document(
        json ->
            json.beginObject()
                .text("owner", owner == null ? null : owner.toString())
                .text("tag", publication.tag())
                .endObject());
  }

  private static Publication decode(String name, byte[] json) {
    JsonValue.JsonObject record = Json.parse(json).asObject();
    JsonValue owner = record.optional("owner");
    JsonValue tag = record.optional("tag");
    return new Publication(
        name,
        owner == null ? null : Integer.valueOf(owner.asText()),
        tag == null ? null : tag.asText());
  }
}
