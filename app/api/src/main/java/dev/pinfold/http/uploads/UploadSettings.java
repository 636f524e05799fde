package dev.pinfold.http.uploads;

import dev.pinfold.http.Query;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.form.FormConverter.Dialect;
import dev.pinfold.pins.requests.SpecRules;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import java.util.Objects;

/// The options of an upload, which are stored and passed on as a query string.
///
/// @param name the name of the pins; may be empty
record UploadSettings(Query query, UploadHandler.Content content, String name) {

  /// Parses the query parameters of `POST /v1/uploads`.
  static UploadSettings parse(String rawQuery) {
    Query query = Query.parse(rawQuery);
    Parameters parameters = parameters(query);
    String format = Objects.requireNonNullElse(parameters.text("format"), "unixfs");
    if (!format.equals("unixfs") && !format.equals("car")) {
      throw Parameters.invalid("format", format, "unixfs or car");
    }
    String names = Objects.requireNonNullElse(parameters.text("file-names"), "literal");
    Dialect dialect =
        switch (names) {
          case "literal" -> Dialect.BROWSER;
          case "encoded" -> Dialect.ENCODED;
          default -> throw Parameters.invalid("file-names", names, "literal or encoded");
        };
    return new UploadSettings(
        query,
        new UploadHandler.Content(
            format.equals("car"),
            parameters.flag("wrap"),
            (int) parameters.number("cid-version", 1, 0, 1),
            dialect),
        Objects.requireNonNullElse(parameters.text("name"), ""));
  }

  static Parameters parameters(Query query) {
    return Parameters.of(
        query,
        "owner",
        "name",
        "format",
        "wrap",
        "cid-version",
        "length",
        "file-names",
        "class",
        "tier");
  }

  /// Rejects settings that the owner's pins cannot have, before any byte is sent.
  void check(PinService service, UploadHandler handler, Owner owner) {
    service.checkClass(owner, query.first("class", ""));
    ExtensionFields.tier(query);
    SpecRules.checkName(name);
    handler.checkClass(owner, query);
  }
}
