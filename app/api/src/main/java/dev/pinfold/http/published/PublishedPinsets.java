package dev.pinfold.http.published;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.error.Failure;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Serves the listings of the published pinsets, without authentication.
///
/// All followers share one cached listing per pinset, so their number does not affect the store.
/// The server keeps no state for a follower, and writes nothing to the store.
///
/// Thread-safe.
public final class PublishedPinsets implements AutoCloseable {
  /// How long the definitions are cached. Other servers may change them.
  private static final Duration DEFINITIONS_AGE = Duration.ofSeconds(1);

  private final Publications publications;
  private final Services services;
  private final ExecutorService scanner =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("published pinsets").daemon().factory());
  private final Map<String, ListingCache> caches = new HashMap<>();
  private long readNanos = System.nanoTime() - DEFINITIONS_AGE.toNanos();
  private boolean closed;

  public PublishedPinsets(Services services) {
    this.publications = new Publications(services.registry());
    this.services = services;
  }

  /// Serves `GET /pinsets/{name}`.
  public void index(Exchange exchange) {
    PagedListing listing;
    try {
      listing = cache(exchange.path("name")).newest();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      listing = null;
    }
    if (listing == null) {
      throw Failure.of(503, ErrorCodes.LISTING_NOT_READY, "The pinset's listing is being prepared.")
          .header("Retry-After", "5")
          .raise();
    }
    String tag = "\"" + listing.version() + "\"";
    exchange.setHeader("ETag", tag);
    exchange.setHeader("Cache-Control", "public, max-age=10");
    String known = exchange.header("If-None-Match");
    if (known != null && known.contains(tag)) {
      exchange.empty(304);
    } else {
      exchange.json(listing.index());
    }
  }

  /// Serves `GET /pinsets/{name}/{page}`.
  public void page(Exchange exchange) {
    byte[] page = cache(exchange.path("name")).page(exchange.path("page"));
    if (page == null) {
      throw Failure.of(
              404,
              ErrorCodes.PAGE_GONE,
              "The page is not in the current listing; read the index again.")
          .raise();
    }
    exchange.setHeader("Cache-Control", "public, max-age=3600, immutable");
    exchange.answer(200, "application/x-ndjson", page);
  }

  private synchronized ListingCache cache(String name) {
    if (closed) {
      throw Failure.of(503, ErrorCodes.LISTING_NOT_READY, "The server is shutting down.").raise();
    }
    if (System.nanoTime() - readNanos >= DEFINITIONS_AGE.toNanos()) {
      readDefinitions();
    }
    ListingCache cache = caches.get(name);
    if (cache == null) {
      throw Publications.notPublished();
    }
    return cache;
  }

  /// Discards the listings of changed and removed publications, which may reveal too much now.
  private void readDefinitions() {
    List<Publication> all =
        publications.all().stream().filter(one -> one.isActive(services)).toList();
    for (ListingCache cache : List.copyOf(caches.values())) {
      if (!all.contains(cache.publication())) {
        caches.remove(cache.publication().name());
        cache.close();
      }
    }
    all.forEach(
        one -> caches.computeIfAbsent(one.name(), _ -> new ListingCache(one, services, scanner)));
    readNanos = System.nanoTime();
  }

  /// Stops a running scan and waits for it, so that the store can be closed.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      caches.values().forEach(ListingCache::close);
    }
    scanner.shutdownNow();
    scanner.close();
  }
}
