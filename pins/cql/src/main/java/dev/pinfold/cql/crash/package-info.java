/// Keeps secondary data consistent with the pins when database nodes crash with an unsynced commit
/// log.
@NullMarked
package dev.pinfold.cql.crash;

import org.jspecify.annotations.NullMarked;
