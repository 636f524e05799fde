/// Sources that provide pins and documents as rows.
@NullMarked
package dev.pinfold.feeds.sources;

import org.jspecify.annotations.NullMarked;
