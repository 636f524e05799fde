/// The counters of stored bytes that every store maintains, from which quotas and bills are
/// computed.
@NullMarked
package dev.pinfold.pins.usage;

import org.jspecify.annotations.NullMarked;
