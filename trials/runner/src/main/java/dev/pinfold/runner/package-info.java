/// Runs the test classes of all modules from one queue, for `./dev check`.
///
/// Surefire has one queue per module, and starts a module only after its dependencies have passed.
/// This package replaces only that ordering: Maven builds, and JUnit finds and runs the tests.
@NullMarked
package dev.pinfold.runner;

import org.jspecify.annotations.NullMarked;
