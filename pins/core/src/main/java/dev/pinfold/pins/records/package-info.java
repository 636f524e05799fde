/// The kinds of registry records, and access to them.
///
/// The class that owns a kind defines its Java record, and accesses it through a
/// [dev.pinfold.pins.records.RecordTable].
@NullMarked
package dev.pinfold.pins.records;

import org.jspecify.annotations.NullMarked;
