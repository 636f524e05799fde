/// Generates the table of current results from the benchmarks' JSON output.
@NullMarked
package dev.pinfold.bench.results;

import org.jspecify.annotations.NullMarked;
