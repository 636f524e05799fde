/// Pins and documents as sources of rows.
@NullMarked
package dev.pinfold.feeds.sources;

import org.jspecify.annotations.NullMarked;
