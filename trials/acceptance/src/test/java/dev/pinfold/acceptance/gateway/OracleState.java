package dev.pinfold.acceptance.gateway;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The owners, versions, links and takedowns that the oracle has given to the server.
final class OracleState {

  final List<Owner> owners = new ArrayList<>();
  final Setting<List<Takedown>> denylist = new Setting<>(List.of());

  /// A value whose changes reach readers with a delay.
  static final class Setting<T> {
    /// The longest documented delay, plus the lifetime of an entry in nginx.
    private static final Duration DELAY = Duration.ofSeconds(10 + 6);

    private final Map<T, Long> replacedAt = new LinkedHashMap<>();
    private T value;

    Setting(T value) {
      this.value = value;
    }

    T get() {
      return value;
    }

    void set(T next) {
      replacedAt.put(value, System.nanoTime());
      value = next;
    }

    /// Returns the value, and optionally the earlier ones that a reader may still see.
    List<T> visible(boolean earlier) {
      if (!earlier) {
        return List.of(value);
      }
      replacedAt.values().removeIf(replaced -> System.nanoTime() - replaced > DELAY.toNanos());
      return Stream.concat(Stream.of(value), replacedAt.keySet().stream()).distinct().toList();
    }
  }

  /// @param linkKey the number of the key that signs links, which a revocation replaces
  /// @param versions the pinned ones, oldest first
  record Owner(
      String name,
      String token,
      Setting<Version> site,
      Setting<Boolean> restricted,
      Setting<Integer> linkKey,
      List<Version> versions,
      List<Link> links) {

    Owner(String name, String token, Version first) {
      this(
          name,
          token,
          new Setting<>(first),
          new Setting<>(false),
          new Setting<>(0),
          new ArrayList<>(),
          new ArrayList<>());
    }

    String host() {
      return name + ".test";
    }
  }

  static final class Version {
    final DrawnSite site;
    final Dag root;
    final Set<String> keys;
    final Setting<Boolean> pinned = new Setting<>(false);
    String requestId = "";

    /// The site's version when this one was published.
    @Nullable Version previous;

    Version(DrawnSite site) {
      this.site = site;
      this.root = site.root();
      this.keys = root.all().map(block -> block.key).collect(Collectors.toSet());
    }
  }

  record Link(Version version, List<String> path, String signature, int key) {}

  /// A line of the denylist.
  ///
  /// @param block the denied block, or the root of the denied path
  /// @param path empty for a block; it ends with `*` for a prefix
  record Takedown(String line, Dag block, String path) {

    boolean denies(Dag other) {
      return path.isEmpty() && other.key.equals(block.key);
    }

    boolean denies(Dag root, List<String> segments) {
      String other = String.join("/", segments);
      return root.key.equals(block.key)
          && (path.endsWith("*")
              ? other.startsWith(path.substring(0, path.length() - 1))
              : path.isEmpty() || other.equals(path));
    }
  }
}
