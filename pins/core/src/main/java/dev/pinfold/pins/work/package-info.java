/// Turns changes of pins into work for agents: notifications, fair queues, leases, and the checks
/// of
/// unpins and reports.
///
/// This package stores no queue, because the unsettled placements are the work items.
@NullMarked
package dev.pinfold.pins.work;

import org.jspecify.annotations.NullMarked;
