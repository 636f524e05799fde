/// Approximate sizes and operation rates by slot range, and the detection of hot ranges.
@NullMarked
package dev.pinfold.cql.pins.stats;

import org.jspecify.annotations.NullMarked;
