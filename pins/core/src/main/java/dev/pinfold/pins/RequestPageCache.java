package dev.pinfold.pins;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestPage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps a store's decoded [pages of requests][RequestPage]. Entries need no invalidation, because
/// a page's name identifies its content. Thread-safe.
public final class RequestPageCache {

  /// About 8 MB, or six CIDs with the maximum number of requests.
  private static final int PAGES_MAX = 1_024;

  private final Cache<String, RequestPage> pages =
      Caffeine.newBuilder().maximumSize(PAGES_MAX).executor(Runnable::run).build();

  /// Adds a page that is being written.
  public void add(RequestPage page) {
    pages.put(page.name(), page);
  }

  /// Returns a cached page, or null.
  public @Nullable RequestPage find(String name) {
    return pages.getIfPresent(name);
  }

  /// Returns a page of a pin.
  ///
  /// @param stored reads the page, and returns null if the store lacks it
  /// @throws ProblemException `storage_corrupt` if the page is missing or damaged
  public RequestPage get(Cid cid, String name, Supplier<byte @Nullable []> stored) {
    RequestPage page = find(name);
    if (page == null) {
      byte[] bytes = stored.get();
      page = bytes == null ? null : RequestPage.decode(name, bytes);
      if (page == null) {
        throw new ProblemException(missing(cid).with("page", name));
      }
      add(page);
    }
    return page;
  }

  /// Returns the problem of a pin with a missing or damaged page.
  public static Problem missing(Cid cid) {
    return Problem.of(
            Problem.Kind.CORRUPT,
            ErrorCodes.STORAGE_CORRUPT,
            "a page of the pin's requests is missing or damaged; restore the store from a backup")
        .with("cid", cid.toString());
  }
}
