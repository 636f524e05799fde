/// The interfaces of a change feed: a [dev.pinfold.feeds.Source] of rows, and the
/// [dev.pinfold.feeds.Sink] that receives them.
@NullMarked
package dev.pinfold.feeds;

import org.jspecify.annotations.NullMarked;
