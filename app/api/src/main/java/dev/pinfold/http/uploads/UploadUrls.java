package dev.pinfold.http.uploads;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.records.Unwrapped;
import dev.pinfold.pins.service.Services;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Stores the signed URLs that have not been used.
///
/// A URL determines the ID of its upload. It is used by creating the [UploadRecord] with that ID,
/// which only one request can do. That record outlives the URL. Thread-safe.
final class UploadUrls {

  static final int PER_OWNER_MAX = 1_000;

  /// The owner's number, the expiry in seconds, and random digits.
  private static final Pattern SECRET = Pattern.compile("(\\d{1,10})-(\\d{1,12})-[0-9a-f]{32}");

  record Url(String id, UploadGrant grant, long bytesMax, Instant expires) {}

  private record Stored(@Unwrapped UploadGrant grant, long bytesMax, Instant expires) {}

  private static final RecordTable<Stored> URLS =
      RecordTable.of(RecordKind.UPLOAD_URLS, Stored.class);

  private final Services services;
  private final Registry registry;

  UploadUrls(Services services) {
    this.services = services;
    this.registry = services.registry();
  }

  /// Stores a URL, and returns its secret.
  String create(UploadGrant grant, long bytesMax, Instant expires) {
    Map<String, Stored> existing = new HashMap<>();
    URLS.forEach(registry, grant.owner() + "-", existing::put);
    if (existing.size() >= PER_OWNER_MAX) {
      existing.entrySet().removeIf(url -> removeIfEnded(url.getKey(), url.getValue()));
    }
    if (existing.size() >= PER_OWNER_MAX) {
      throw UploadErrors.tooMany("unused upload URLs", PER_OWNER_MAX);
    }
    String secret = grant.owner() + "-" + expires.getEpochSecond() + "-" + UploadSecrets.random();
    URLS.put(
        registry,
        grant.owner() + "-" + UploadSecrets.hash(secret),
        new Stored(grant, bytesMax, expires));
    return secret;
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
    Stored url = URLS.get(registry, id);
    if (RecordKind.UPLOADS.get(registry, id) != null) {
      throw UploadErrors.used();
    }
    // The secret has the expiry, so that the error stays the same after the record is deleted.
    if (Long.parseLong(parts.group(2)) <= services.clock().instant().getEpochSecond()) {
      throw UploadErrors.expired();
    }
    if (url == null) {
      throw UploadErrors.notFound();
    }

    url.grant().requireOwner(services.owners());
    return new Url(id, url.grant(), url.bytesMax(), url.expires());
  }

  /// Deletes a URL that has been used.
  void remove(String id) {
    URLS.remove(registry, id);
  }

  /// Deletes the URLs that have expired or lost their token.
  void sweep() {
    URLS.forEach(registry, this::removeIfEnded);
  }

  private boolean removeIfEnded(String id, Stored url) {

    boolean ended =
        services.confirmedClock().hasPassed(url.expires())
            || url.grant().findOwner(services.owners()) == null;
    if (ended) {
      remove(id);
    }
    return ended;
  }
}
