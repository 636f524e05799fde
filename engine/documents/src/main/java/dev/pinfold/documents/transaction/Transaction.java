package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.lock.LockOwner;
import dev.pinfold.documents.lock.rules.LockPlan;
import dev.pinfold.documents.lock.rules.LockRequest;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.DocumentLayout;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Records;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.storage.WriteBuffer;
import dev.pinfold.documents.value.DocumentBody;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.Step;
import dev.pinfold.documents.value.TypeCounts;
import dev.pinfold.documents.value.ValueLimits;
import dev.pinfold.documents.value.ValueReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One attempt of a transaction. It reads and writes documents, acquires locks on demand, and
/// buffers its writes until the commit. It sees its own writes.
///
/// Use it from one thread, and only inside the transaction body that received it.
public final class Transaction {

  /// Maximum bytes written by one transaction.
  static final int BYTES_MAX = 256 << 20;

  /// The most that a record takes in a batch beside its key and value.
  static final int RECORD_OVERHEAD = 16;

  private final Engine engine;
  private final TransactionLocks locks;
  private final TransactionRecords records;
  private final UniqueValues unique;
  private final IndexWrites indexWrites;
  private final Commit commit;

  /// Documents with a record above its maximum size.
  private final List<Grown> grown = new ArrayList<>(0);

  /// The writes that have begun and not finished. One that failed leaves a state that must not be
  /// committed, even if later writes succeed.
  private int unfinishedWrites;

  private long sequence;

  /// A document to be laid out again.
  private record Grown(CollectionState collection, byte[] id) {}

  Transaction(Engine engine, LockOwner owner, Durability durability) {
    this.engine = engine;
    this.locks = new TransactionLocks(engine, owner);
    this.records = new TransactionRecords(engine.store().documents());
    this.unique = new UniqueValues(engine, locks);
    this.indexWrites = new IndexWrites(unique);
    this.commit = new Commit(durability);
  }

  TransactionLocks locks() {
    return locks;
  }

  /// Begins under the locks of `requests`. Documents that are to be written are read together,
  /// which costs less than one by one.
  void begin(Collection<? extends LockRequest> requests) {
    List<byte[]> keys = locks.holds(requests);
    if (keys.size() > 1) {
      records.readAhead(keys, engine.store()::documents);
    }
  }

  /// Acquires the locks that `requests` need, except those it holds.
  public void lock(List<? extends LockRequest> requests) {
    locks.lock(LockPlan.of(requests));
  }

  /// Locks a whole document for writing. Its parts then need no locks of their own.
  public void lockForUpdate(CollectionState collection, String id) {
    byte[] idBytes = engine.idBytes(id);
    locks.writeDocument(collection, idBytes, engine.documentKey(collection, idBytes));
  }

  // ---- reading

  /// Returns the whole document as a packed value, or null if it does not exist.
  public byte @Nullable [] get(CollectionState collection, String id) {
    byte[] idBytes = engine.idBytes(id);
    byte[] key = engine.documentKey(collection, idBytes);
    locks.readDocument(collection, idBytes, key);
    records.beginOperation();
    byte[] first = records.getSettled(key);
    return first == null ? null : DocumentLayout.whole(records, key, first);
  }

  /// Returns the packed value at a path with its schema node, or null if it does not exist.
  public @Nullable Part get(CollectionState collection, String id, Path path) {
    byte[] idBytes = engine.idBytes(id);
    byte[] key = engine.documentKey(collection, idBytes);
    LockPath lockPath = LockPath.of(path);
    locks.lock(LockPlan.of(new LockRequest.ReadPath(collection.id(), idBytes, lockPath.steps())));
    records.beginOperation();
    return Parts.read(records, key, path, collection.schema());
  }

  /// The records as this transaction sees them now. Takes no locks: the caller has them.
  public Records records() {
    records.beginOperation();
    return records;
  }

  /// Index entries as this transaction sees them now. Takes no locks: the caller has them.
  ///
  /// @param down whether to scan in descending order
  public RecordCursor indexEntries(byte[] from, byte[] to, boolean down) {
    RecordCursor committed =
        down
            ? engine.store().scanDown(Table.INDEXES, from, to)
            : engine.store().scan(Table.INDEXES, from, to);
    return indexWrites.over(committed, from, to, down);
  }

  // ---- counters

  /// Adds to a counter when it commits. Takes no lock: many transactions may add to one counter at
  /// the same time, and none of them sees its value.
  ///
  /// @throws ProblemException `invalid_counter`
  public void add(String counter, long delta) {
    locks.checkRunning();
    Counters.name(counter);
    if (delta != 0) {
      commit.add(counter, delta);
      checkSize();
    }
  }

  /// Adds to the elements of a counter array when the transaction commits.
  ///
  /// @throws ProblemException `invalid_counter`
  public void add(String array, long[] deltas) {
    locks.checkRunning();
    Counters.name(array);
    if (deltas.length > CounterArrays.LENGTH_MAX
        || engine.committer().format() < Catalog.FORMAT_ARRAYS) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_COUNTER,
              "a counter array needs database format 5, and has at most 64 elements"));
    }
    commit.add(array, deltas);
    checkSize();
  }

  // ---- whole documents

  /// Inserts or replaces a document.
  ///
  /// @return whether it was inserted
  public boolean put(CollectionState collection, String id, byte[] json) {
    return put(collection, id, json, false);
  }

  /// Inserts a document.
  ///
  /// @throws ProblemException `document_exists`
  public void insert(CollectionState collection, String id, byte[] json) {
    put(collection, id, json, true);
  }

  /// Inserts or replaces a document.
  ///
  /// @return whether it was inserted
  public boolean put(CollectionState collection, String id, DocumentBody body) {
    TypeCounts added = new TypeCounts();
    return putWithId(
        collection,
        id,
        engine.encode(collection, body, engine.options().values(), added),
        added,
        false);
  }

  /// Inserts or replaces a document by one that is stored elsewhere, however large that has grown.
  ///
  /// @return whether it was inserted
  public boolean copy(CollectionState collection, String id, ValueReader document) {
    TypeCounts added = new TypeCounts();
    return putWithId(
        collection,
        id,
        engine.encode(collection, document::copyTo, ValueLimits.OF_COPIES, added),
        added,
        false);
  }

  private boolean put(CollectionState collection, String id, byte[] json, boolean insert) {
    TypeCounts added = new TypeCounts();
    return putWithId(collection, id, engine.encode(collection, json, added), added, insert);
  }

  /// Puts a document that may have a member `_id`, which is not stored.
  private boolean putWithId(
      CollectionState collection, String id, byte[] packed, TypeCounts values, boolean insert) {
    TypeCounts added = values;
    byte[] stripped = IdMember.strip(packed, id, collection.schema());
    if (stripped.length != packed.length) {
      added = new TypeCounts();
      added.addAll(stripped, 0, NodeNames.ROOT, collection.schema());
    }
    return put(collection, id, stripped, added, insert);
  }

  /// Inserts or replaces a document that is encoded already.
  ///
  /// @param values the counts of its values
  /// @return whether it was inserted
  public boolean put(CollectionState collection, String id, byte[] packed, TypeCounts values) {
    return put(collection, id, packed, values, false);
  }

  private boolean put(
      CollectionState collection, String id, byte[] packed, TypeCounts added, boolean insert) {
    byte[] idBytes = engine.idBytes(id);
    byte[] key = engine.documentKey(collection, idBytes);
    locks.writeDocument(collection, idBytes, key);
    records.beginOperation();
    byte[] first = records.getSettled(key);
    if (first != null && insert) {
      throw Parts.documentExists(collection, id);
    }
    replace(collection, idBytes, key, first, packed, added);
    return first == null;
  }

  /// Deletes a document.
  ///
  /// @return whether there was one
  public boolean delete(CollectionState collection, String id) {
    byte[] idBytes = engine.idBytes(id);
    byte[] key = engine.documentKey(collection, idBytes);
    locks.writeDocument(collection, idBytes, key);
    records.beginOperation();
    byte[] first = records.getSettled(key);
    if (first == null) {
      return false;
    }
    replace(collection, idBytes, key, first, null, new TypeCounts());
    return true;
  }

  /// Writes a whole document, which must be locked, with its counts, index entries and change
  /// record.
  ///
  /// @param first the first record of the old document, or null for a new document
  /// @param packed the new document, or null to delete it
  private void replace(
      CollectionState collection,
      byte[] id,
      byte[] key,
      byte @Nullable [] first,
      byte @Nullable [] packed,
      TypeCounts added) {
    unfinishedWrites++;
    Commit.Counts counts = counts(collection);
    byte[] old = null;
    if (first != null) {
      old = DocumentLayout.whole(records, key, first);
      counts.removed().addAll(old, 0, NodeNames.ROOT, collection.schema());
      deleteRecords(key, first);
    }
    if (packed != null) {
      layOut(collection, key, packed);
    }
    counts.added().addAll(added);
    indexWrites.update(collection.maintainedIndexes(), collection, key, old, packed);
    commit.change(
        collection,
        first == null
            ? Change.Kind.CREATED
            : packed == null ? Change.Kind.DELETED : Change.Kind.REPLACED,
        id,
        "");
    unfinishedWrites--;
  }

  private void layOut(CollectionState collection, byte[] key, byte[] packed) {
    for (DocumentLayout.Put put : DocumentLayout.lay(key, packed, collection.schema())) {
      putWhole(put.key(), put.value());
    }
  }

  private void deleteRecords(byte[] key, byte[] first) {
    if (DocumentLayout.isSpread(first)) {
      List<byte[]> keys = new ArrayList<>();
      try (RecordCursor all = records.scan(key, Keys.afterDocument(key))) {
        while (all.next()) {
          keys.add(all.key());
        }
      }
      keys.forEach(this::deleteWhole);
    } else {
      deleteWhole(key);
    }
  }

  private void putWhole(byte[] key, byte[] value) {
    commit.edits().removeIf(edited -> Arrays.equals(edited.edit().key(), key));
    records.write(key, value);
  }

  private void deleteWhole(byte[] key) {
    commit.edits().removeIf(edited -> Arrays.equals(edited.edit().key(), key));
    records.write(key, null);
  }

  private Commit.Counts counts(CollectionState collection) {
    if (collection.isDropped()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.COLLECTION_DROPPED,
                  "collection " + collection.name() + " was dropped concurrently")
              .with("collection", collection.name()));
    }
    for (Commit.Counts counts : commit.counts()) {
      if (counts.collection() == collection) {
        return counts;
      }
    }
    Commit.Counts counts = new Commit.Counts(collection, new TypeCounts(), new TypeCounts());
    commit.counts().add(counts);
    return counts;
  }

  // ---- parts of documents

  /// Sets a part of a document. Creates missing objects on the way, but no array elements.
  ///
  /// @throws ProblemException `document_not_found`, `path_conflict` where a value on the way is no
  ///     object or array, `element_not_found`, `invalid_path` where the path names more than one
  ///     place
  public void set(CollectionState collection, String id, Path path, byte[] json) {
    if (path.isRoot()) {
      put(collection, id, json);
      return;
    }
    IdMember.refuse(path);
    LockPath lockPath = LockPath.of(path);
    while (true) {
      Locked part = lockPart(collection, id, path, lockPath);
      Parts.Target target =
          Parts.forWriting(records, part.key(), path, collection, id, collection.schema());
      if (target.lockLength() >= lockPath.length()) {
        set(part, target, json);
        return;
      }
      // Objects on the way are missing: creating them takes a lock on the first of them.
      lockPath = lockPath.shorter(target.lockLength());
    }
  }

  private void set(Locked part, Parts.Target target, byte[] json) {
    Schema schema = part.collection().schema();
    List<Step> steps = target.steps();
    int node = steps.getLast().node();
    TypeCounts added = new TypeCounts();
    byte[] value = engine.encode(part.collection(), json, target.node(), added);
    byte[] old = null;
    if (target.isWrapped()) {
      value = target.wrap(value);
      added = new TypeCounts();
      added.addAll(value, 0, node, schema);
    } else {
      old = DocumentLayout.readPart(records, part.key(), steps, false);
    }
    change(part, old, node, added, DocumentLayout.set(records, part.key(), steps, value, schema));
  }

  /// Removes a part of a document.
  ///
  /// @return whether there was one
  public boolean remove(CollectionState collection, String id, Path path) {
    if (path.isRoot()) {
      return delete(collection, id);
    }
    // Removing an element changes the order of its array, so the array is locked.
    boolean element = !(path.segments().getLast() instanceof Path.Name);
    Locked part = lockPart(collection, id, path, LockPath.of(element ? path.parent() : path));
    List<Step> steps = Parts.steps(records, part.key(), path, collection.schema());
    byte[] old = steps == null ? null : DocumentLayout.readPart(records, part.key(), steps, false);
    if (steps == null || old == null) {
      return false;
    }
    change(
        part,
        old,
        steps.getLast().node(),
        new TypeCounts(),
        DocumentLayout.remove(records, part.key(), steps));
    return true;
  }

  /// Inserts an element into an array.
  ///
  /// @param position before the element at that position; the array's size or -1 for the end
  /// @return the new element's id
  /// @throws ProblemException `document_not_found`, `path_conflict` where there is no array,
  ///     `element_not_found` where the position is beyond the end
  public int insertElement(
      CollectionState collection, String id, Path array, int position, byte[] json) {
    Locked part = lockPart(collection, id, array, LockPath.of(array));
    if (records.get(part.key()) == null) {
      throw Parts.documentNotFound(collection, id);
    }
    Schema schema = collection.schema();
    List<Step> steps = Parts.steps(records, part.key(), array, schema);
    DocumentLayout.ArrayShape shape =
        steps == null ? null : DocumentLayout.arrayAt(records, part.key(), steps);
    if (steps == null || shape == null) {
      throw Parts.noArray(collection, id, array);
    }
    int size = shape.ids().size();
    if (position > size || position < -1) {
      throw Parts.noElement(array, position, size);
    }
    int before = position == -1 || position == size ? -1 : shape.ids().get(position);
    int node = schema.element(steps.isEmpty() ? NodeNames.ROOT : steps.getLast().node());
    TypeCounts added = new TypeCounts();
    byte[] value = engine.encode(collection, json, node, added);
    Step.Element element = new Step.Element(node, shape.nextId());
    change(
        part,
        null,
        node,
        added,
        DocumentLayout.insert(records, part.key(), element, steps, before, value, schema));
    return element.id();
  }

  /// A part of a document that is locked for writing.
  ///
  /// @param indexes those with entries that depend on the part
  /// @param readSequence the last commit before its records were read
  private record Locked(
      CollectionState collection,
      byte[] id,
      byte[] key,
      Path path,
      List<IndexDefinition> indexes,
      long readSequence) {}

  /// Locks a part of a document for writing, and whatever else the entries of its indexes depend
  /// on.
  ///
  /// @param lockPath the path to lock, `path` itself or one above it
  private Locked lockPart(CollectionState collection, String id, Path path, LockPath lockPath) {
    byte[] idBytes = engine.idBytes(id);
    byte[] key = engine.documentKey(collection, idBytes);
    List<IndexDefinition> indexes =
        locks.holdsDocument(key)
            ? IndexPaths.touched(collection.maintainedIndexes(), path)
            : locks.writePart(collection, idBytes, path, lockPath);
    long readSequence = engine.committer().lastSequence();
    records.beginOperation();
    return new Locked(collection, idBytes, key, path, indexes, readSequence);
  }

  /// Writes part of a document, with its counts, index entries and change record.
  ///
  /// @param old the replaced value, at `node`; null if the value is new
  /// @param added the counts of the new value
  /// @param change the edit of the records
  private void change(
      Locked part,
      byte @Nullable [] old,
      int node,
      TypeCounts added,
      DocumentLayout.@Nullable Change change) {
    if (change == null) {
      throw new IllegalStateException("a locked value has disappeared");
    }
    CollectionState collection = part.collection();
    boolean indexed = !part.indexes().isEmpty();
    byte[] before = indexed ? DocumentLayout.read(records, part.key()) : null;
    unfinishedWrites++;
    Commit.Counts counts = counts(collection);
    if (old != null) {
      counts.removed().addAll(old, 0, node, collection.schema());
    }
    counts.added().addAll(added);
    apply(part, change);
    if (indexed) {
      indexWrites.update(
          part.indexes(), collection, part.key(), before, DocumentLayout.read(records, part.key()));
    }
    commit.change(collection, Change.Kind.UPDATED, part.id(), part.path().toString());
    unfinishedWrites--;
  }

  private void apply(Locked part, DocumentLayout.Change change) {
    change.deletes().forEach(this::deleteWhole);
    change.puts().forEach(put -> putWhole(put.key(), put.value()));
    for (DocumentLayout.RecordEdit edit : change.edits()) {
      byte[] outcome = edit.apply(records.get(edit.key()));
      if (records.isWritten(edit.key()) || locks.holdsDocument(part.key())) {
        putWhole(edit.key(), outcome);
      } else {
        commit.edits().add(new Commit.Edited(edit, part.readSequence(), outcome));
        records.edit(edit, outcome);
      }
      if (outcome.length > DocumentLayout.RECORD_BYTES_MAX
          && edit.form() == DocumentLayout.Form.VALUE) {
        grown.add(new Grown(part.collection(), part.id()));
      }
    }
  }

  // ---- maintenance

  /// Lays out again a document with a record above its maximum size.
  void layAgain(CollectionState collection, byte[] id) {
    byte[] key = engine.documentKey(collection, id);
    locks.writeDocument(collection, id, key);
    records.beginOperation();
    byte[] first = records.get(key);
    if (first != null) {
      byte[] packed = DocumentLayout.whole(records, key, first);
      deleteRecords(key, first);
      layOut(collection, key, packed);
    }
  }

  /// Inserts all entries of a document into an index, whether they exist or not.
  void indexAgain(CollectionState collection, IndexDefinition index, String id) {
    byte[] packed = get(collection, id);
    if (packed != null) {
      indexAgain(collection, index, engine.documentKey(collection, id), packed);
    }
  }

  /// Inserts the entries of a document that the caller has locked and read.
  void indexAgain(CollectionState collection, IndexDefinition index, byte[] key, byte[] packed) {
    indexWrites.update(List.of(index), collection, key, null, packed);
  }

  /// Makes the commit write the collection's name if none has.
  void touch(CollectionState collection) {
    counts(collection);
  }

  /// Writes beside documents, to be filled by the caller.
  WriteBuffer writes() {
    return commit.writes();
  }

  // ---- the end

  /// Refuses what [#commit] would refuse, as far as that is known.
  void verify() {
    checkWhole();
    long[] bytes = {commit.size() + indexWrites.size()};
    records.writes(
        (key, value) ->
            bytes[0] += RECORD_OVERHEAD + key.length + (value == null ? 0 : value.length));
    if (bytes[0] > BYTES_MAX) {
      throw Committer.tooLarge(bytes[0], BYTES_MAX);
    }
  }

  /// The collections that it has written to.
  List<CollectionState> written() {
    return commit.counts().stream().map(Commit.Counts::collection).toList();
  }

  UniqueValues unique() {
    return unique;
  }

  IndexWrites indexWrites() {
    return indexWrites;
  }

  private void checkWhole() {
    locks.checkRunning();
    if (unfinishedWrites > 0) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.TRANSACTION_BROKEN,
              "the transaction was rolled back because its body continued after a failed write;"
                  + " do not catch that exception inside the body"));
    }
  }

  void commit() {
    checkWhole();
    records.writes(
        (key, value) -> {
          if (value != null) {
            commit.writes().put(Table.DOCUMENTS, key, value);
          } else {
            commit.writes().delete(Table.DOCUMENTS, key);
          }
          commit.touched().add(key);
        });
    indexWrites.writeTo(commit.writes());
    if (commit.isEmpty()) {
      return;
    }
    checkSize();
    sequence = engine.committer().commit(commit);
  }

  private void checkSize() {
    if (commit.size() > BYTES_MAX) {
      throw Committer.tooLarge(commit.size(), BYTES_MAX);
    }
  }

  /// The sequence number of its commit; 0 before it, or if there was nothing to write.
  public long sequence() {
    return sequence;
  }

  /// Hands over the documents to be laid out again, once the locks are released.
  void forGrown(GrownAction action) {
    for (Grown document : grown) {
      action.layAgain(document.collection(), document.id());
    }
  }

  /// Lays a document out again.
  interface GrownAction {
    void layAgain(CollectionState collection, byte[] id);
  }
}
