/// Sinks for search engines, and the verification of their hits against the store.
@NullMarked
package dev.pinfold.feeds.search;

import org.jspecify.annotations.NullMarked;
