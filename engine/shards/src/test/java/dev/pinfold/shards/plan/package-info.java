/// The planner and the directory's rules, on simulated nodes.
@NullMarked
package dev.pinfold.shards.plan;

import org.jspecify.annotations.NullMarked;
