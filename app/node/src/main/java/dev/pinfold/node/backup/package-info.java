/// The server's background tasks for archiving and verifying backups, and support for restoring
/// single pins. The archive format is defined elsewhere.
@NullMarked
package dev.pinfold.node.backup;

import org.jspecify.annotations.NullMarked;
