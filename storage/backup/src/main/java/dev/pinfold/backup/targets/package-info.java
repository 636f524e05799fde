/// Where an archive lies: a directory, or a bucket of an object store. Targets keep named bytes,
/// and know nothing of what those are.
@NullMarked
package dev.pinfold.backup.targets;

import org.jspecify.annotations.NullMarked;
