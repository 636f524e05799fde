/// Translates a configuration into the input languages of model checkers: CSPm, Promela, TLA+, and
/// PNML for Petri nets.
///
/// Each translation has exactly the same steps as the semantics in `explore`, so the checkers'
/// state counts can be compared. Modes, compatibility and wait decisions come from the
/// configuration's rules and are not duplicated here.
@NullMarked
package dev.pinfold.verify.notation;

import org.jspecify.annotations.NullMarked;
