/// Benchmarks that compare the CQL store with the bare driver on the same rows. They start a ring
/// of real Cassandra nodes.
///
/// Each part creates the keyspaces that it needs and reports its results against their goals.
@NullMarked
package dev.pinfold.bench.cql;

import org.jspecify.annotations.NullMarked;
