/// The planner, which decides where to place, split and merge shards. This package uses no threads,
/// clocks or files.
@NullMarked
package dev.pinfold.shards.plan;

import org.jspecify.annotations.NullMarked;
