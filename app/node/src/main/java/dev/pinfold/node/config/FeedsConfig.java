package dev.pinfold.node.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The feeds, and what answers searches.
///
/// @param searched the feed that answers them; null for the server itself
public record FeedsConfig(List<FeedConfig> all, Index index, @Nullable String searched) {
  /// The name of the feed of the embedded index.
  public static final String INDEX = "index";

  private static final int FEEDS_MAX = 64;

  /// When there is an embedded index.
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
        reader.wrong(keys.name, "the feed " + other.name() + " writes there", "another name");
      } else if (keys.feed.equals(INDEX)) {
        reader.wrong(
            keys.to,
            "\"index\" is the name of the server's own search index",
            "a feed of another name");
      } else if (byPlace.size() > FEEDS_MAX) {
        reader.wrong(keys.to, "there are too many feeds", "up to " + FEEDS_MAX);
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
          "no feed of that name can answer searches",
          "one of all pins to opensearch or elasticsearch");
    }
    return new FeedsConfig(all, reader.get(Settings.SEARCH_INDEX), searched);
  }
}
