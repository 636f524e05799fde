/// Load benchmarks that run `pinfold serve` as a separate process and measure it from outside.
///
/// Each part starts the servers that it needs and reports its results against their goals.
@NullMarked
package dev.pinfold.bench.served;

import org.jspecify.annotations.NullMarked;
