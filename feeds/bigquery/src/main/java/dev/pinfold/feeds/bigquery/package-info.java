/// The optional driver of the BigQuery sink.
@NullMarked
package dev.pinfold.feeds.bigquery;

import org.jspecify.annotations.NullMarked;
