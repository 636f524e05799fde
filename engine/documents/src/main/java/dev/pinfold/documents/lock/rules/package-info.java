/// The lock protocol: modes, granules, plans, and wound-wait.
///
/// This package uses no threads, clocks or randomness and stores no locks, so models for a model
/// checker can be generated from it.
///
/// Granules form Gray's directed acyclic graph: a collection has a tree of *columns* (the nodes of
/// its schema) and a tree for each *document* (its paths). A record is below both its document and
/// its column. A write needs IX on all granules above the record, a read on one chain only.
///
/// # Invariants of plans
///
/// 1. *Writers.* A writer of a path of a document holds X on it or above it in the document's tree
///    and IX on all ancestors there; and IX on the path's column, on the column's ancestors, and on
///    the column's reserved child `#`. To insert, replace or delete a document is to write its
///    root, whose `#` thus stands for "which documents exist".
/// 2. *Readers.* A reader of a path of a document holds S on it or above it in the document's tree
///    and IS on all ancestors there.
/// 3. *Filters.* A reader of a column of all documents holds S on it, IS on its ancestors, and S on
///    `#` of each ancestor.
/// 4. *Order.* A plan names every granule once, with the join of all its uses, and is acquired in
///    the order of the granules' keys. No lock is converted, and none is released before the commit
///    (strict two-phase locking).
/// 5. *Escalation.* A plan above its maximum length locks a whole document or collection instead.
///    That is decided before the first acquisition: later it would be a conversion.
///
/// *A filter conflicts with every write that may change its result: no phantoms.* Take a filter on
/// the column `c` and a write of the path `p` in some document. If `c` is `p` or above it, the
/// write holds IX on `c`, against S. If `p` is properly above `c`, the write may replace values
/// below without visiting the columns there, but it holds IX on `p.#`, on which the filter holds S;
/// whole documents are the case that `p` is the root. Otherwise no value at or below `c` changes.
/// An escalated lock conflicts with at least as much as the locks it replaces, because `join` and
/// `whole` only strengthen.
///
/// # Invariants of waiting
///
/// 6. *Queues.* A granule's waiters are granted in the order of arrival, except that those that
///    hold it already (conversions) precede those that do not. No request overtakes a waiter ahead
///    of it.
/// 7. *In order.* A request for a granule greater than all that its transaction holds just waits.
/// 8. *Out of order: wound-wait.* Any other request (only a transaction with unplanned locks makes
///    one) waits for younger transactions only, and wounds them. If an older one blocks it, its
///    transaction is aborted: it releases everything, and its next attempt plans the locks known by
///    then. When a conversion overtakes a waiter that is out of order, the younger of these two is
///    wounded.
/// 9. *Wounded.* A wounded transaction is aborted where it waits, or at its next request for a lock
///    that it lacks. One that needs no more locks runs to completion. Releasing all locks clears
///    the wound.
///
/// *No deadlock.* Say A waits for B if B holds the granule in a mode that does not admit A's, or is
/// ahead of A in its queue. By 8, a transaction that waits out of order waits for wounded ones
/// only, also later, when those ahead of it have become holders; and by 9 a wounded one stops
/// waiting. So no lasting cycle contains a wait out of order. Along waits in order, A for the
/// granule g and B for h: if B holds g, then h > g, because B waits in order too; if B is ahead of
/// A in g's queue, then h = g and B's place is smaller. So a step goes to a later granule, or
/// forward in the same queue, and no cycle consists of such steps alone.
///
/// *No starvation.* Ages are kept across attempts, so each transaction eventually becomes the
/// oldest, and the oldest is never wounded and never aborted. While it waits, only conversions
/// overtake it: those of transactions that held the granule or waited ahead of it when it came.
/// Each of these converts at most three times, because modes only grow: IS, S, SIX or U, X.
///
/// Gray, Lorie, Putzolu, Traiger: *Granularity of locks and degrees of consistency in a shared data
/// base*, 1976. Rosenkrantz, Stearns, Lewis: *System level concurrency control for distributed
/// database systems*, 1978.
@NullMarked
package dev.pinfold.documents.lock.rules;

import org.jspecify.annotations.NullMarked;
