package dev.pinfold.node.config;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The configuration of all change feeds and of search.
///
/// @param all with one feed for each part
/// @param searched the parts of the feed whose sink serves searches; none if the server does
public record FeedsConfig(List<FeedConfig> all, Index index, List<FeedConfig> searched) {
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
    String searchFeed = reader.get(Settings.SEARCH_FEED);
    List<FeedConfig> searched = List.of();
    Map<String, FeedConfig> byPlace = new LinkedHashMap<>();
    Set<String> names = new HashSet<>();
    int count = 0;
    for (FeedSettings keys : named) {
      int divisions = reader.get(keys.parts);
      FeedConfig feed = FeedConfig.read(reader, keys);
      List<FeedConfig> parts = feed == null ? List.of() : feed.divided(divisions);
      FeedConfig other = null;
      boolean unique = true;
      for (FeedConfig part : parts) {
        other = other == null ? byPlace.putIfAbsent(part.place(), part) : other;
        unique &= names.add(part.name());
      }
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
      } else if (!unique) {
        reader.wrong(
            keys.to, "a feed and a part of another have the same name", "another feed name");
      } else if (++count > FEEDS_MAX) {
        reader.wrong(keys.to, "too many feeds", "up to " + FEEDS_MAX);
      }
      if (feed != null
          && keys.feed.equals(searchFeed)
          && feed.to().searches()
          && feed.collection() == null
          && feed.where().isEmpty()) {
        searched = parts;
      }
    }
    if (searchFeed != null && searched.isEmpty()) {
      reader.wrong(
          Settings.SEARCH_FEED,
          "does not name a feed that can serve searches",
          "a feed of all pins to opensearch or elasticsearch");
    }
    return new FeedsConfig(
        List.copyOf(byPlace.values()), reader.get(Settings.SEARCH_INDEX), searched);
  }
}
