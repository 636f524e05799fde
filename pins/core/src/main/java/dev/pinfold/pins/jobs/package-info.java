/// Bulk jobs, which change many pins in the background, one page at a time.
@NullMarked
package dev.pinfold.pins.jobs;

import org.jspecify.annotations.NullMarked;
