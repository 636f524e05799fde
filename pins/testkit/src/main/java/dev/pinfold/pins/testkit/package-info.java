/// The contract tests for pin stores and registries. This package depends on no particular store.
@NullMarked
package dev.pinfold.pins.testkit;

import org.jspecify.annotations.NullMarked;
