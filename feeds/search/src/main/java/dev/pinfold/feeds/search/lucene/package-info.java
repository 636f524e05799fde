/// The embedded search index: one Lucene document per pin request, sorted newest first.
@NullMarked
package dev.pinfold.feeds.search.lucene;

import org.jspecify.annotations.NullMarked;
