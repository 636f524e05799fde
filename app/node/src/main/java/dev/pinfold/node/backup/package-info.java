/// The backup of a server: the threads that keep and prove it, and the ways back. What an archive
/// is made of is not known here.
@NullMarked
package dev.pinfold.node.backup;

import org.jspecify.annotations.NullMarked;
