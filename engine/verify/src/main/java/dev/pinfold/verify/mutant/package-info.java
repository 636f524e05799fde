/// Mutants, which are deliberately broken variants of the protocol, and their shortest
/// counterexamples.
///
/// A check that passes proves little unless it can also fail. Each mutant differs from the engine
/// in one rule, and the checks must detect every mutant.
@NullMarked
package dev.pinfold.verify.mutant;

import org.jspecify.annotations.NullMarked;
