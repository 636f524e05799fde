/// Tests of change feeds, their sinks and caches.
@NullMarked
package dev.pinfold.acceptance.feeds;

import org.jspecify.annotations.NullMarked;
