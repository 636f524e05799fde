/// Column stores as sinks, and reports over the Parquet files.
@NullMarked
package dev.pinfold.feeds.analytics;

import org.jspecify.annotations.NullMarked;
