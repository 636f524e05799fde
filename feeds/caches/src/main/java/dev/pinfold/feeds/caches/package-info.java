/// Shared Redis caches and rate limits, HTTP cache purging, and invalidation. See
/// docs/operations/caching.md.
@NullMarked
package dev.pinfold.feeds.caches;

import org.jspecify.annotations.NullMarked;
