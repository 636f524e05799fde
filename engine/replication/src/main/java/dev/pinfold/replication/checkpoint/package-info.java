/// Transfers a checkpoint of one member's database to another member.
///
/// ```
/// sender → Offer                    the position, and the files with their sizes
/// for each file:
///   Prefix ← receiver               how many bytes it has, and their digest
///   sender → Prefix                 the same prefix if it matches, else an empty one
///   sender → bytes… Prefix          the rest, and the digest of the whole file
/// ```
@NullMarked
package dev.pinfold.replication.checkpoint;

import org.jspecify.annotations.NullMarked;
