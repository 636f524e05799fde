/// The kinds of registry records, and access to them.
///
/// The class that owns a kind defines its fields.
@NullMarked
package dev.pinfold.pins.records;

import org.jspecify.annotations.NullMarked;
