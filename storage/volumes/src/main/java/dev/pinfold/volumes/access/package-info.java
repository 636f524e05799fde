/// ZFS permission delegation for a server that does not run as root.
@NullMarked
package dev.pinfold.volumes.access;

import org.jspecify.annotations.NullMarked;
