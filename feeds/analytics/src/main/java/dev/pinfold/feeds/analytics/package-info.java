/// Sinks for column stores (Parquet, ClickHouse and cloud data warehouses), and reports over the
/// Parquet files.
@NullMarked
package dev.pinfold.feeds.analytics;

import org.jspecify.annotations.NullMarked;
