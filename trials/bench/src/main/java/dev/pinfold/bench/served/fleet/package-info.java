/// Benchmarks of repair, drain and rebalancing.
@NullMarked
package dev.pinfold.bench.served.fleet;

import org.jspecify.annotations.NullMarked;
