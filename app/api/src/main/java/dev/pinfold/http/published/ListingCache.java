package dev.pinfold.http.published;

import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.service.Services;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Holds the newest listing of one publication, and the previous one for followers that are still
/// downloading it. A request for an outdated listing starts a scan in the background.
///
/// Thread-safe.
final class ListingCache implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ListingCache.class.getName());

  /// How long a request waits for a scan before it gets the previous listing.
  private static final Duration WAIT = Duration.ofSeconds(3);

  private static final Duration AGE_MIN = Duration.ofSeconds(1);

  /// A large listing is replaced less often, so that a follower has time to download it.
  private static final Duration AGE_PER_PAGE = Duration.ofMillis(100);

  /// After a scan, the scanning thread rests this many times as long as the scan took.
  private static final int REST = 9;

  private final Publication publication;
  private final Services services;
  private final Executor scanner;
  private @Nullable PagedListing current;
  private @Nullable PagedListing previous;
  private long checkedNanos = System.nanoTime() - AGE_MIN.toNanos();
  private CountDownLatch scan = new CountDownLatch(0);
  private boolean closed;

  /// The store's last change before the current listing was scanned. Used only by the scanner.
  private long scannedChange = -1;

  /// The restricted owners at that time. Used only by the scanner.
  private Set<Integer> scannedRestricted = Set.of();

  /// @param scanner a single thread that all publications share
  ListingCache(Publication publication, Services services, Executor scanner) {
    this.publication = publication;
    this.services = services;
    this.scanner = scanner;
  }

  Publication publication() {
    return publication;
  }

  /// Returns the newest listing, or null while the first one is being prepared.
  @Nullable PagedListing newest() throws InterruptedException {
    boolean _ = refreshIfDue().await(WAIT.toMillis(), TimeUnit.MILLISECONDS);
    synchronized (this) {
      return current;
    }
  }

  private synchronized CountDownLatch refreshIfDue() {
    long pages = current == null ? 0 : current.pageCount();
    long age = Math.max(AGE_MIN.toNanos(), pages * AGE_PER_PAGE.toNanos());
    if (!closed && scan.getCount() == 0 && System.nanoTime() - checkedNanos >= age) {
      CountDownLatch done = new CountDownLatch(1);
      scanner.execute(() -> scanAndRest(done));
      scan = done;
    }
    return scan;
  }

  private void scanAndRest(CountDownLatch done) {
    long start = System.nanoTime();
    try {
      try {
        scan();
      } catch (IOException | RuntimeException e) {
        LOG.log(Level.WARNING, "cannot list the published pinset " + publication.name(), e);
      } finally {
        synchronized (this) {
          checkedNanos = System.nanoTime();
        }
        done.countDown();
      }
      Thread.sleep(Duration.ofNanos(REST * (System.nanoTime() - start)));
    } catch (InterruptedException _) {
      // The server is shutting down.
      Thread.currentThread().interrupt();
    }
  }

  private void scan() throws IOException, InterruptedException {
    long change = services.store().lastChange();
    Set<Integer> restricted =
        publication.owner() == null
            ? new OwnerGateways(services.registry()).restricted()
            : Set.of();
    if ((change == scannedChange && restricted.equals(scannedRestricted))
        || !publication.isSettled(services)) {
      return;
    }
    PagedListing listing = PagedListing.of(publication, services);
    boolean installed = false;
    try {
      if (publication.isSettled(services)) {
        install(listing, scannedRestricted.containsAll(restricted));
        installed = true;
        scannedChange = change;
        scannedRestricted = restricted;
      }
    } finally {
      if (!installed) {
        listing.close();
      }
    }
  }

  /// @param keepsPrevious false if the replaced listing may show an owner that is restricted now
  private synchronized void install(PagedListing listing, boolean keepsPrevious) {
    if (closed || (current != null && current.version().equals(listing.version()))) {
      listing.close();
      return;
    }
    if (previous != null) {
      previous.close();
    }
    if (!keepsPrevious && current != null) {
      current.close();
    }
    previous = keepsPrevious ? current : null;
    current = listing;
  }

  /// Returns a page of the newest or the previous listing, or null.
  synchronized byte @Nullable [] page(String digest) {
    byte[] page = current == null ? null : current.page(digest);
    return page != null || previous == null ? page : previous.page(digest);
  }

  @Override
  public synchronized void close() {
    closed = true;
    Stream.of(current, previous).filter(Objects::nonNull).forEach(PagedListing::close);
    current = null;
    previous = null;
  }
}
