/// Sinks for column stores (Parquet and ClickHouse), and reports over the Parquet files.
@NullMarked
package dev.pinfold.feeds.analytics;

import org.jspecify.annotations.NullMarked;
