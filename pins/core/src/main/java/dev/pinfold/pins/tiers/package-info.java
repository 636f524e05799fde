/// Changes the tier of requests as their content is read or stays idle.
///
/// This package chooses no peers and moves no replicas.
@NullMarked
package dev.pinfold.pins.tiers;

import org.jspecify.annotations.NullMarked;
