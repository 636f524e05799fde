/// Measures pools and datasets through `zfs`, `zpool` and kernel statistics. The parsers have no
/// side effects. Unrecognized output is reported as a problem that names the command, never as
/// zero.
@NullMarked
package dev.pinfold.volumes.watch.measure;

import org.jspecify.annotations.NullMarked;
