/// The endurance benchmark: a mixed load for hours, followed by a comparison of every copy of the
/// data with the load generator's own record.
@NullMarked
package dev.pinfold.bench.endurance;

import org.jspecify.annotations.NullMarked;
