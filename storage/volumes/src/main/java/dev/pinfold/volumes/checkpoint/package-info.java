/// Online checkpoints of a database on ZFS: creation, inspection, verification, restore and
/// retention. The catalogue consists of the names and properties of the ZFS snapshots.
@NullMarked
package dev.pinfold.volumes.checkpoint;

import org.jspecify.annotations.NullMarked;
