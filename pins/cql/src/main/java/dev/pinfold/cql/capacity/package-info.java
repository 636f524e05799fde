/// Capacity planning: calculates the cluster size for a number of pins from measured row sizes,
/// without connecting to a cluster.
@NullMarked
package dev.pinfold.cql.capacity;

import org.jspecify.annotations.NullMarked;
