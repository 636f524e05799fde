/// Workload benchmarks, including comparisons with PostgreSQL.
///
/// These are not tests. No result fails the build.
@NullMarked
package dev.pinfold.bench;

import org.jspecify.annotations.NullMarked;
