/// Enforces the limits on an owner's pins and bytes, and settles the sizes that peers report.
///
/// This package identifies owners only by number, and does not keep the usage ledger.
@NullMarked
package dev.pinfold.pins.quotas;

import org.jspecify.annotations.NullMarked;
