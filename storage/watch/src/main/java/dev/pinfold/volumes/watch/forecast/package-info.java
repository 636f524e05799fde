/// Disk usage history, and forecasts with confidence intervals of when a volume will be full.
@NullMarked
package dev.pinfold.volumes.watch.forecast;

import org.jspecify.annotations.NullMarked;
