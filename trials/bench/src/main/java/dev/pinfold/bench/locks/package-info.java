/// Measures the benefits and costs of path locks. It runs the same transactions with path locks,
/// document locks, optimistic retry and PostgreSQL, and plots the results.
@NullMarked
package dev.pinfold.bench.locks;

import org.jspecify.annotations.NullMarked;
