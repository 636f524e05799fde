/// Checks a daemon's blocks against their hashes and replaces damaged ones. Callers schedule the
/// checks and record the results.
@NullMarked
package dev.pinfold.content.blocks;

import org.jspecify.annotations.NullMarked;
