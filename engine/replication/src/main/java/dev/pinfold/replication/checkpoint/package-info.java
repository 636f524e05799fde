/// Brings a checkpoint of one member's database to another.
///
/// ```
/// sender → Offer                    the position, and the files with their sizes
/// for each file:
///   Prefix ← receiver               how many bytes it has, and their digest
///   sender → Prefix                 the same if they are right, else none
///   sender → bytes… Prefix          the rest, and the digest of all
/// ```
@NullMarked
package dev.pinfold.replication.checkpoint;

import org.jspecify.annotations.NullMarked;
