/// Automatic repairs and recommended actions for each type of ZFS failure.
@NullMarked
package dev.pinfold.volumes.watch.heal;

import org.jspecify.annotations.NullMarked;
