package dev.pinfold.cql.pins.lists;

import java.util.Set;

/// The list entries that one pin change inserts and deletes.
///
/// @param put entries to insert: present only after the change
/// @param deleted entries to delete: present only before the change
public record ListDelta(Set<Entry> put, Set<Entry> deleted) {

  public ListDelta {
    put = Set.copyOf(put);
    deleted = Set.copyOf(deleted);
  }
}
