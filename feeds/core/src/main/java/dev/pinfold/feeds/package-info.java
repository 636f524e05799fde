/// The ports of a feed: a [dev.pinfold.feeds.Source] of rows, and the [dev.pinfold.feeds.Sink]
/// that gets them.
@NullMarked
package dev.pinfold.feeds;

import org.jspecify.annotations.NullMarked;
