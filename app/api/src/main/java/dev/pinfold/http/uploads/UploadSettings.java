package dev.pinfold.http.uploads;

import dev.pinfold.base.DurationText;
import dev.pinfold.http.Query;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.form.FormConverter.Dialect;
import dev.pinfold.pins.requests.SpecRules;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The options of an upload, which are stored and passed on as a query string.
///
/// @param name the name of the pins; may be empty
record UploadSettings(Query query, UploadHandler.Content content, String name) {

  private static final int LIFETIME_DAYS_MAX = 36_525;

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
            dialect,
            lifetime(parameters.text("expire-in"))),
        Objects.requireNonNullElse(parameters.text("name"), ""));
  }

  private static @Nullable Duration lifetime(@Nullable String text) {
    Duration lifetime = text == null ? null : DurationText.parse(text);
    if (text != null
        && (lifetime == null
            || lifetime.toSeconds() < 1
            || lifetime.toDays() > LIFETIME_DAYS_MAX)) {
      throw Parameters.invalid("expire-in", text, "a duration from 1s to 100 years, such as 72h");
    }
    return lifetime;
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
        "expire-in",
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
