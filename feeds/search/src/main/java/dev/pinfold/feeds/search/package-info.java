/// Search engines as sinks, and what their hits become.
@NullMarked
package dev.pinfold.feeds.search;

import org.jspecify.annotations.NullMarked;
