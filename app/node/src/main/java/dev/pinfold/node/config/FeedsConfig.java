package dev.pinfold.node.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The configuration of all change feeds and of search.
/// @param searched the feed whose sink serves searches; null if the server does
public record FeedsConfig(List<FeedConfig> all, Index index, @Nullable String searched) {
  /// The name of the feed of the embedded index.
  public static final String INDEX = "index";

  private static final int FEEDS_MAX = 64;

  /// When to build the embedded search index.
  public enum Index {
    AUTO,
    ALWAYS,
    NEVER
  }

  static FeedsConfig read(ConfigReader reader, List<FeedSettings> named) {
    Map<String, FeedConfig> byPlace = new LinkedHashMap<>();
    for (FeedSettings keys : named) {
      FeedConfig feed = FeedConfig.read(reader, keys);
      FeedConfig other = feed == null ? null : byPlace.putIfAbsent(feed.place(), feed);
      if (other != null) {
        reader.wrong(
            keys.name,
            "the feed " + other.name() + " already writes to this destination",
            "another name");
      } else if (keys.feed.equals(INDEX)) {
        reader.wrong(
            keys.to,
            "the feed name \"index\" is reserved for the embedded search index",
            "another feed name");
      } else if (byPlace.size() > FEEDS_MAX) {
        reader.wrong(keys.to, "too many feeds", "up to " + FEEDS_MAX);
      }
    }
    List<FeedConfig> all = List.copyOf(byPlace.values());
    String searched = reader.get(Settings.SEARCH_FEED);
    if (searched != null
        && all.stream()
            .noneMatch(
                feed ->
                    feed.name().equals(searched)
                        && feed.to().searches()
                        && feed.collection() == null
                        && feed.where().isEmpty())) {
      reader.wrong(
          Settings.SEARCH_FEED,
          "does not name a feed that can serve searches",
          "a feed of all pins to opensearch or elasticsearch");
    }
    return new FeedsConfig(all, reader.get(Settings.SEARCH_INDEX), searched);
  }
}
