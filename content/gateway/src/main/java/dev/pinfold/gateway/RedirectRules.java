package dev.pinfold.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.model.Cid;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Decides whether a daemon may apply a website's `_redirects` file. Kubo resolves dot segments in
/// the target of a rule, so a rule could serve any other root, or make the daemon fetch it.
///
/// Thread-safe.
final class RedirectRules {

  /// The specification's limit. Kubo reports a longer file as an error.
  private static final int FILE_BYTES_MAX = 64 << 10;
  private static final int ROOTS_MAX = 10_000;

  /// A segment that is `..`, or can become that when its placeholders are empty.
  private static final Pattern ESCAPE =
      Pattern.compile(
          "/(:[^/\\s.]*+)?\\.(:[^/\\s.]*+)?\\.|/\\.?:[^/\\s.]*+\\.[^/\\s.]*+\\.[^/\\s.]*+\\.");

  private final Cache<Cid, Boolean> confined =
      Caffeine.newBuilder().maximumSize(ROOTS_MAX).executor(Runnable::run).build();

  /// Returns whether no rule can lead a request out of its root.
  boolean areConfined(Target target, Function<HolderRequest, Retrieval> retrievals) {
    if (target.segments().isEmpty()) {
      // Rules apply only to paths that do not exist.
      return true;
    }
    if (target.segments().stream().anyMatch(segment -> segment.contains(":"))) {
      // Kubo would expand the value of one placeholder as another placeholder.
      return false;
    }
    Boolean known = confined.getIfPresent(target.root());
    if (known != null) {
      return known;
    }
    try (Retrieval retrieval =
        retrievals.apply(HolderRequest.file(Target.of(target.name(), "/_redirects")))) {
      ResponseHead head = retrieval.open();
      if (head.status() != 200 && !retrieval.isNoSuchPath()) {
        return false;
      }
      boolean safe =
          head.status() != 200
              || !ESCAPE
                  .matcher(
                      new String(retrieval.readUpTo(FILE_BYTES_MAX), StandardCharsets.ISO_8859_1))
                  .find();
      confined.put(target.root(), safe);
      return safe;
    }
  }
}
