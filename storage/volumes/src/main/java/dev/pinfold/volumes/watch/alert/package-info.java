/// Alerting: declarative rules, a clock-free alert state machine, and notification channels.
///
/// This package takes readings as input and measures nothing itself.
@NullMarked
package dev.pinfold.volumes.watch.alert;

import org.jspecify.annotations.NullMarked;
