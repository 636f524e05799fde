package dev.pinfold.http.uploads;

import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.Services;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Stores the signed URLs that have not been used.
///
/// A URL determines the ID of its upload. It is used by creating the [UploadRecord] with that ID,
/// which only one request can do. That record outlives the URL. Thread-safe.
final class UploadUrls {

  static final int PER_OWNER_MAX = 1_000;

  private static final int PAGE = 100;

  /// The owner's number, the expiry in seconds, and random digits.
  private static final Pattern SECRET = Pattern.compile("(\\d{1,10})-(\\d{1,12})-[0-9a-f]{32}");

  record Url(String id, UploadGrant grant, long bytesMax, Instant expires) {}

  private final Services services;
  private final Registry registry;

  UploadUrls(Services services) {
    this.services = services;
    this.registry = services.registry();
  }

  /// Stores a URL, and returns its secret.
  String create(UploadGrant grant, long bytesMax, Instant expires) {
    Map<String, byte[]> existing = ofOwner(grant.owner());
    if (existing.size() >= PER_OWNER_MAX) {
      existing.entrySet().removeIf(url -> removeIfEnded(url.getKey(), url.getValue()));
    }
    if (existing.size() >= PER_OWNER_MAX) {
      throw UploadErrors.tooMany("unused upload URLs", PER_OWNER_MAX);
    }
    String secret = grant.owner() + "-" + expires.getEpochSecond() + "-" + UploadSecrets.random();
    RecordKind.UPLOAD_URLS.put(
        registry,
        grant.owner() + "-" + UploadSecrets.hash(secret),
        Json.document(
            json -> {
              grant.write(json.beginObject());
              json.number("bytes_max", bytesMax)
                  .number("expires", expires.toEpochMilli())
                  .endObject();
            }));
    return secret;
  }

  private Map<String, byte[]> ofOwner(int owner) {
    String prefix = owner + "-";
    Map<String, byte[]> found = new HashMap<>();
    for (String after = prefix; ; ) {
      SortedMap<String, byte[]> page = RecordKind.UPLOAD_URLS.list(registry, after, PAGE);
      found.putAll(page);
      if (page.size() < PAGE || !page.lastKey().startsWith(prefix)) {
        found.keySet().removeIf(id -> !id.startsWith(prefix));
        return found;
      }
      after = page.lastKey();
    }
  }

  /// Returns the URL with this secret.
  ///
  /// @throws FailureException 404 or 410 unless it can be used now
  Url require(String secret) {
    Matcher parts = SECRET.matcher(secret);
    if (!parts.matches()) {
      throw UploadErrors.notFound();
    }
    String id = parts.group(1) + "-" + UploadSecrets.hash(secret);
    byte[] json = RecordKind.UPLOAD_URLS.get(registry, id);
    if (RecordKind.UPLOADS.get(registry, id) != null) {
      throw UploadErrors.used();
    }
    // The secret has the expiry, so that the error stays the same after the record is deleted.
    if (Long.parseLong(parts.group(2)) <= services.clock().instant().getEpochSecond()) {
      throw UploadErrors.expired();
    }
    if (json == null) {
      throw UploadErrors.notFound();
    }
    Url url = decode(id, json);
    url.grant().requireOwner(services.owners());
    return url;
  }

  /// Deletes a URL that has been used.
  void remove(String id) {
    RecordKind.UPLOAD_URLS.remove(registry, id);
  }

  /// Deletes the URLs that have expired or lost their token.
  void sweep() {
    RecordKind.UPLOAD_URLS.forEach(registry, this::removeIfEnded);
  }

  private boolean removeIfEnded(String id, byte[] json) {
    Url url = decode(id, json);
    boolean ended =
        services.confirmedClock().hasPassed(url.expires())
            || url.grant().findOwner(services.owners()) == null;
    if (ended) {
      remove(id);
    }
    return ended;
  }

  private static Url decode(String id, byte[] record) {
    JsonObject json = Json.parse(record).asObject();
    return new Url(
        id,
        UploadGrant.read(json),
        json.required("bytes_max").asLong(),
        Instant.ofEpochMilli(json.required("expires").asLong()));
  }
}
