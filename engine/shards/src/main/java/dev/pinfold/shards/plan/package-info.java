/// Where shards should be, and the steps there. Pure: no thread, clock or file.
@NullMarked
package dev.pinfold.shards.plan;

import org.jspecify.annotations.NullMarked;
