/// Assesses the replicas of one pin against its replication factors and a snapshot of the fleet.
/// Every decision that depends on the number of replicas reads an
/// [dev.pinfold.pins.assessment.Assessment]. This package has only pure functions, and changes no
/// pin.
@NullMarked
package dev.pinfold.pins.assessment;

import org.jspecify.annotations.NullMarked;
