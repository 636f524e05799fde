/// Utilities for all modules: structured errors, name suggestions, keyed hashing, log throttling,
/// backoff, periodic tasks, and helpers for files and threads.
///
/// This package depends on the JDK only.
@NullMarked
package dev.pinfold.base;

import org.jspecify.annotations.NullMarked;
