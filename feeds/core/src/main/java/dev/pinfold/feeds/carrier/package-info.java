/// The mechanism of all feeds; begin with [dev.pinfold.feeds.carrier.Feed].
@NullMarked
package dev.pinfold.feeds.carrier;

import org.jspecify.annotations.NullMarked;
