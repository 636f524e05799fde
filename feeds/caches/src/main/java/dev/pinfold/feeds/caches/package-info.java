/// Caches that servers share or stand behind, and how they learn of changes:
/// docs/operations/caching.md.
@NullMarked
package dev.pinfold.feeds.caches;

import org.jspecify.annotations.NullMarked;
