/// The gateway's stored records: owners' settings, their egress, and the access counts of pins.
/// Decisions about single requests are in the package `access`.
@NullMarked
package dev.pinfold.pins.egress;

import org.jspecify.annotations.NullMarked;
