/// Adapters for external model checkers. Each runs a checker as a subprocess or a library and
/// converts its result to a `Verdict`.
///
/// Output that an adapter does not recognize is a failure, never a verdict.
@NullMarked
package dev.pinfold.verify.tool;

import org.jspecify.annotations.NullMarked;
