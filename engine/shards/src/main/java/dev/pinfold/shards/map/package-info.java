/// What the directory has, and the rules by which that changes. Pure: no thread, clock or file.
///
/// The records are stored and sent as JSON: the names of their components stay.
@NullMarked
package dev.pinfold.shards.map;

import org.jspecify.annotations.NullMarked;
