/// Real Cassandra nodes as processes, for tests and benchmarks.
///
/// Each ring has its own addresses and ports, so several can run concurrently. A ring exits with
/// the JVM that started it, even after a crash. This package does not depend on CQL or a driver.
@NullMarked
package dev.pinfold.cassandra;

import org.jspecify.annotations.NullMarked;
