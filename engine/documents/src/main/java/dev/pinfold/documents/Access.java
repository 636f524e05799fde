package dev.pinfold.documents;

import dev.pinfold.documents.lock.rules.LockPlan;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.lock.rules.PathStep;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The access set of a transaction: the reads and writes that it declares in advance. Their locks
/// are acquired first, in the global lock order, so no other transaction that declares its accesses
/// can abort it.
///
/// Undeclared accesses are allowed and are locked when they happen. Not thread-safe.
public final class Access {

  /// An access.
  public sealed interface Declared {
    String collection();
  }

  /// To a document, or a part of it.
  public record ToPath(String collection, String id, Path path, boolean writes)
      implements Declared {}

  /// To all documents that a filter may match.
  public record ToMatches(String collection, Filter filter) implements Declared {}

  private final Database database;
  private final List<Declared> declared = new ArrayList<>();

  Access(Database database) {
    this.database = database;
  }

  private static byte[] bytes(String id) {
    return id.getBytes(StandardCharsets.UTF_8);
  }

  /// Reads a document.
  public Access reads(String collection, String id) {
    return reads(collection, id, Path.ROOT);
  }

  /// Reads a part of a document.
  public Access reads(String collection, String id, Path path) {
    declared.add(new ToPath(collection, id, path, false));
    return this;
  }

  /// Inserts, replaces or deletes a document.
  public Access writes(String collection, String id) {
    return writes(collection, id, Path.ROOT);
  }

  /// Sets or removes a part of a document, or elements of it.
  public Access writes(String collection, String id, Path path) {
    declared.add(new ToPath(collection, id, path, true));
    return this;
  }

  /// Reads all documents that a filter may match.
  public Access finds(String collection, Filter filter) {
    declared.add(new ToMatches(collection, filter));
    return this;
  }

  static List<LockRequest> columns(CollectionState collection, Filter filter) {
    List<LockRequest> columns = new ArrayList<>();
    for (Path path : filter.paths()) {
      List<PathStep> steps = new ArrayList<>();
      for (Path.Segment segment : path.segments()) {
        // Paths traverse arrays, so below one the column is the array's.
        if (!(segment instanceof Path.Name(String name))) {
          break;
        }
        steps.add(new PathStep.Member(name));
      }
      columns.add(new LockRequest.ReadColumn(collection.id(), upToArray(collection, steps)));
    }
    if (columns.isEmpty()) {
      columns.add(new LockRequest.ReadColumn(collection.id(), List.of()));
    }
    return columns;
  }

  private static List<PathStep> upToArray(CollectionState collection, List<PathStep> steps) {
    int node = NodeNames.ROOT;
    for (int i = 0; i < steps.size(); i++) {
      if (collection.schema().findElement(node) != 0) {
        return steps.subList(0, i);
      }
      node =
          steps.get(i) instanceof PathStep.Member(String name)
              ? collection.schema().findField(node, name)
              : 0;
      if (node == 0) {
        break;
      }
    }
    return steps;
  }

  private static List<PathStep> steps(Path path) {
    List<PathStep> steps = new ArrayList<>();
    for (Path.Segment segment : path.segments()) {
      switch (segment) {
        case Path.Name(String name) -> steps.add(new PathStep.Member(name));
        case Path.ElementId(int id) -> steps.add(new PathStep.Element(id));
        case Path.Position _, Path.AnyElement _, Path.AnyMember _ -> {
          return steps;
        }
      }
    }
    return steps;
  }

  /// All accesses, in the order of their declaration.
  public List<Declared> declared() {
    return declared;
  }

  static List<LockRequest> requests(Engine engine, List<Declared> declared) {
    List<LockRequest> requests = new ArrayList<>(declared.size());
    for (Declared each : declared) {
      CollectionState collection = engine.collection(each.collection());
      switch (each) {
        case ToPath to -> requests.add(request(collection.id(), to));
        case ToMatches to -> requests.addAll(columns(collection, to.filter()));
      }
    }
    return requests;
  }

  private static LockRequest request(int collection, ToPath to) {
    List<PathStep> steps = to.path().isRoot() ? List.of() : steps(to.path());
    if (!to.writes()) {
      return new LockRequest.ReadPath(collection, bytes(to.id()), steps);
    }
    return steps.isEmpty()
        ? new LockRequest.WriteDocument(collection, bytes(to.id()))
        : new LockRequest.WritePath(collection, bytes(to.id()), steps);
  }

  /// The lock plan for display, in the order of acquisition: mode, granule, and reasons.
  public List<String> explain() {
    List<String> rows = new ArrayList<>();
    for (LockPlan.Explained lock :
        LockPlan.explain(requests(database.engine(), declared), LockPlan.Limits.DEFAULT)) {
      rows.add(
          String.format(
              "%-3s  %s  (%s%s)",
              lock.mode(),
              lock.granule().describe(database.collectionName(lock.granule())),
              String.join(", ", lock.reasons()),
              lock.escalated() ? "; escalated" : ""));
    }
    return rows;
  }
}
