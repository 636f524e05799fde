/// Simulates a year of reads through the tier policy. It runs no server and no reconciler.
@NullMarked
package dev.pinfold.bench.tiers;

import org.jspecify.annotations.NullMarked;
