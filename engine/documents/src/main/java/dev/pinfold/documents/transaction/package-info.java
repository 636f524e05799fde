/// Transactions over documents: strict two-phase locking on documents, paths and schema nodes,
/// group commit, the change feed, index maintenance, and the catalog. `DESIGN.md` in this directory
/// describes how a commit proceeds.
///
/// Guarantees. Transactions are serializable, in commit order: a transaction holds every lock until
/// its commit is durable, and a snapshot shows the state after a whole number of commits. A commit
/// acknowledged under [Durability#SYNCED] survives a process crash and a power failure. After a
/// failed write nothing more is written.
///
/// This package does not evaluate queries. It uses only [IndexDefinition] from the query layer.
@NullMarked
package dev.pinfold.documents.transaction;

import org.jspecify.annotations.NullMarked;
