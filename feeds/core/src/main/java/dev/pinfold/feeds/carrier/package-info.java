/// The synchronization logic shared by all feeds. Start with [dev.pinfold.feeds.carrier.Feed].
@NullMarked
package dev.pinfold.feeds.carrier;

import org.jspecify.annotations.NullMarked;
