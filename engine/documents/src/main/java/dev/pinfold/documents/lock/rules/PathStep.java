package dev.pinfold.documents.lock.rules;

/// One step of a path in the lock hierarchy. Steps are identified by name, whether or not the
/// schema has a node for them.
public sealed interface PathStep {

  /// To the member of that name.
  record Member(String name) implements PathStep {}

  /// To the element with that stable id.
  record Element(int id) implements PathStep {}
}
