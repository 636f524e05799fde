/// Prometheus metrics, either recorded as events happen or collected on each scrape.
/// This package only encodes the metrics. The admin API serves them.
@NullMarked
package dev.pinfold.node.metrics;

import org.jspecify.annotations.NullMarked;
