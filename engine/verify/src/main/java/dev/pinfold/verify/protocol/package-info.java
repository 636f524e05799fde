/// The model under test: transactions as finite state machines over the granules of a
/// configuration, generated from the engine's own rules for plans, modes and waiting.
///
/// This package is independent of any checker or notation. `explore` and `notation` build on it.
@NullMarked
package dev.pinfold.verify.protocol;

import org.jspecify.annotations.NullMarked;
