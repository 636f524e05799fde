/// The reconciler, which moves replicas for repairs, drains, rebalancing and changes of policy. It
/// selects, orders and limits the work. The allocator decides where a pin belongs, and
/// `SurplusRule` decides when a replica is released.
@NullMarked
package dev.pinfold.pins.reconcile;

import org.jspecify.annotations.NullMarked;
