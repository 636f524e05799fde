package dev.pinfold.documents;

import org.jspecify.annotations.Nullable;

/// A [Database] that can keep the documents of a hash tag in a chosen region. Only a sharded
/// database implements this interface.
public interface HomeRegions {
  /// Returns the hash tag, with its braces, that places a key's documents in a home. The result for
  /// a key and a home never changes.
  ///
  /// @throws dev.pinfold.base.ProblemException `home_not_found`, `home_not_ready`, `invalid_id`
  String homeTag(String key, String home);

  /// Returns the homes, or null if there are none.
  @Nullable HomeLayout homeLayout();

  /// Creates the missing homes of a layout, all or none, and waits until they are ready. An
  /// existing
  /// home keeps its region.
  ///
  /// @throws dev.pinfold.base.ProblemException `homes_differ`, `region_not_found`,
  ///     `region_too_small`, `home_not_ready`
  void adoptHomes(HomeLayout layout);
}
