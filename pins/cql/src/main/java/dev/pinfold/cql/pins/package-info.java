/// The pin store on CQL. `pins/cql/DESIGN.md` describes its parts, docs/adr/0004-pins-on-cql.md the
/// design decision.
@NullMarked
package dev.pinfold.cql.pins;

import org.jspecify.annotations.NullMarked;
