/// Volume monitoring: periodic measurement, alerts and forecasts, with tuning and repair on demand.
@NullMarked
package dev.pinfold.volumes.watch;

import org.jspecify.annotations.NullMarked;
