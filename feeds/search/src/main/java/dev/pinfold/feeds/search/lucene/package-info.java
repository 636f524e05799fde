/// The search index inside the server: a Lucene document for each request, the newest first.
@NullMarked
package dev.pinfold.feeds.search.lucene;

import org.jspecify.annotations.NullMarked;
