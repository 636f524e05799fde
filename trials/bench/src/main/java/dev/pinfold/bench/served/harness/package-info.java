/// Server processes, data sets and load generators for the server benchmarks. This package contains
/// no benchmark.
@NullMarked
package dev.pinfold.bench.served.harness;

import org.jspecify.annotations.NullMarked;
