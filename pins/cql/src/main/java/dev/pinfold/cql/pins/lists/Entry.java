package dev.pinfold.cql.pins.lists;

import dev.pinfold.model.Cid;

/// An entry in a list, pointing to a CID. It may be stale, so readers validate it.
public record Entry(ListKey list, Place place, Cid cid) {}
