/// The bulk load: sorts pins on disk and writes only their final rows. See "Bulk load" in
/// `pins/cql/DESIGN.md`.
@NullMarked
package dev.pinfold.cql.pins.load;

import org.jspecify.annotations.NullMarked;
