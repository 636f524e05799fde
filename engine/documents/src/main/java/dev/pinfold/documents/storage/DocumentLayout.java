package dev.pinfold.documents.storage;

import dev.pinfold.base.sort.SortRecord;
import dev.pinfold.documents.value.Edit;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.Step;
import dev.pinfold.documents.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Maps documents to records: splits a document into records, reads all or part of it, and computes
/// the record edits of a change. Stateless.
///
/// A document of up to [#RECORD_BYTES_TARGET] bytes is its first record. The first record of a
/// larger one holds a tag. A container above that size has its members in *runs* of 32 neighbours
/// by node number or element id, but each member of a map in a record of its own. A member above
/// [#MEMBER_BYTES_MAX] bytes has its own record, and a tag in its run. Records grow by edits; a
/// document with a record above [#RECORD_BYTES_MAX] is laid out again under an exclusive lock.
///
/// Costs: one get for a small document; for a path in a spread one, one get for each spread level
/// and one for the first record; for a whole spread one, one scan.
///
/// [SpreadWriter] splits values, [Located] finds them, and [Assembly] reassembles them.
public final class DocumentLayout {

  /// Maximum size of a document, or of a container in a spread one, in one record when it is laid
  /// out.
  public static final int RECORD_BYTES_TARGET = 4 << 10;

  /// Size of a record above which its document is laid out again.
  public static final int RECORD_BYTES_MAX = 4 * RECORD_BYTES_TARGET;

  /// Maximum size of a member inside its run.
  static final int MEMBER_BYTES_MAX = 512;

  private DocumentLayout() {}

  /// A record to be written whole.
  public record Put(byte[] key, byte[] value) implements SortRecord {}

  /// An edit of one record, with its steps counted from the record's value. It commutes with edits
  /// of other places of the record, so it is valid for as long as the writer's locks are held,
  /// whatever others change there.
  ///
  /// @param node the node of the record's value; for a run the number before its first
  public record RecordEdit(byte[] key, Form form, int node, Edit edit) {

    /// Applies the edit.
    ///
    /// @param before the record's bytes, or null if it does not exist
    public byte[] apply(byte @Nullable [] before) {
      return switch (form) {
        case VALUE -> {
          if (before == null) {
            throw new IllegalStateException("no record to edit");
          }
          yield edit.apply(before, node);
        }
        case MEMBERS -> edit.applyToRun(before == null ? new byte[0] : before, node, 0, false);
        case ELEMENTS -> edit.applyToRun(before == null ? new byte[0] : before, node, 0, true);
      };
    }
  }

  /// Form of a record's bytes.
  public enum Form {
    /// One value.
    VALUE,
    /// A run of members.
    MEMBERS,
    /// A run of elements with their ids.
    ELEMENTS
  }

  /// The record changes of a write to one place.
  ///
  /// @param deletes keys of records to delete, before anything is put
  /// @param puts records to be written whole
  /// @param edits records to be edited
  public record Change(List<byte[]> deletes, List<Put> puts, List<RecordEdit> edits) {}

  // ---- whole documents

  /// The records of a whole document, its first record first.
  public static List<Put> lay(byte[] document, byte[] packed, NodeNames names) {
    if (packed.length <= RECORD_BYTES_TARGET || !Packed.isContainer(packed, 0)) {
      return List.of(new Put(document, packed));
    }
    SpreadWriter writer = new SpreadWriter(names);
    byte[] first = writer.spread(packed, 0, NodeNames.ROOT, document);
    List<Put> puts = writer.puts();
    puts.addFirst(new Put(document, first));
    return puts;
  }

  /// Returns the whole document as one packed value, or null if it does not exist.
  ///
  /// @param records must be a snapshot if the document may be spread and others write to it
  public static byte @Nullable [] read(Records records, byte[] document) {
    byte[] first = records.get(document);
    return first == null ? null : whole(records, document, first);
  }

  /// Returns whether a document with this first record has further ones.
  public static boolean isSpread(byte[] first) {
    return isSpread(first[0]);
  }

  static boolean isSpread(byte tag) {
    return tag == Packed.SPREAD_OBJECT || tag == Packed.SPREAD_ARRAY;
  }

  /// The whole document whose first record has been read.
  public static byte[] whole(Records records, byte[] document, byte[] first) {
    return isSpread(first) ? new Assembly(records, document).value(first) : first;
  }

  /// A document with its orphaned records.
  ///
  /// @param packed the whole document
  /// @param orphans keys of records that nothing refers to; empty in a consistent database
  public record Inspection(byte[] packed, List<byte[]> orphans) {}

  /// Reads a document and detects orphaned records.
  public static Inspection inspect(Records records, byte[] document, byte[] first) {
    Assembly assembly = new Assembly(records, document);
    return new Inspection(assembly.value(first), assembly.orphans());
  }

  // ---- reading a part

  /// Reads a top-level field if a single record contains it.
  ///
  /// @param spreadLikely whether to look into the field's run before the first record
  /// @return null if the field does not exist; an empty array if more records are needed
  public static byte @Nullable [] readMember(
      Records records, byte[] document, int child, boolean spreadLikely) {
    if (spreadLikely) {
      Step step = new Step.Field(child);
      Holder holder = Holder.run(document, step);
      byte[] run = records.get(holder.key());
      if (run != null) {
        return valueAt(run, holder.find(run, step));
      }
    }
    byte[] first = records.get(document);
    if (first == null || Packed.type(first, 0) != ValueType.OBJECT) {
      return null;
    }
    return isSpread(first)
        ? NOTHING
        : valueAt(first, Packed.findField(first, 0, NodeNames.ROOT, child));
  }

  private static final byte[] NOTHING = {};

  private static byte @Nullable [] valueAt(byte[] b, int pos) {
    return pos < 0 ? null : isMark(b[pos]) ? NOTHING : Packed.copy(b, pos);
  }

  /// Returns whether a tag refers to other records.
  private static boolean isMark(byte tag) {
    return tag == Packed.ELSEWHERE || isSpread(tag);
  }

  /// Returns the whole value at the path `steps`, or null if it does not exist.
  ///
  /// @param spreadLikely whether to look into the first step's run before the first record
  public static byte @Nullable [] readPart(
      Records records, byte[] document, List<Step> steps, boolean spreadLikely) {
    if (spreadLikely && !steps.isEmpty() && steps.getFirst() instanceof Step.Field field) {
      Holder holder = Holder.run(document, field);
      byte[] run = records.get(holder.key());
      if (run != null) {
        Located member = Located.inRun(records, holder, run, document, field, 0);
        return member == null
            ? null
            : valueAt(records, member.follow(records, steps, 1, steps.size()));
      }
    }
    return valueAt(records, Located.find(records, document, steps, steps.size()));
  }

  private static byte @Nullable [] valueAt(Records records, @Nullable Located at) {
    if (at == null) {
      return null;
    }
    byte[] value = Packed.copy(at.bytes(), at.pos());
    return at.isSpread() ? new Assembly(records, at.prefix()).value(value) : value;
  }

  /// Returns the type of the value at the path `steps`, or null if it does not exist. Reads only
  /// the records along the path.
  public static @Nullable ValueType typeAt(Records records, byte[] document, List<Step> steps) {
    Located at = Located.find(records, document, steps, steps.size());
    return at == null ? null : at.type();
  }

  /// The elements of an array, without their values.
  ///
  /// @param nextId the id that the next new element gets
  /// @param ids the ids of the elements in their order
  public record ArrayShape(int nextId, List<Integer> ids) {}

  /// The shape of the array at the steps' end, or null if there is no array.
  public static @Nullable ArrayShape arrayAt(Records records, byte[] document, List<Step> steps) {
    Located at = Located.find(records, document, steps, steps.size());
    if (at == null || at.type() != ValueType.ARRAY) {
      return null;
    }
    List<Integer> ids = new ArrayList<>();
    if (at.isSpread()) {
      SpreadOrder order = SpreadOrder.read(at.bytes(), at.pos());
      order.forEach(ids::add);
      return new ArrayShape(order.nextId(), ids);
    }
    Packed.Elements elements = new Packed.Elements(at.bytes(), at.pos());
    while (elements.next()) {
      ids.add(elements.id());
    }
    return new ArrayShape(elements.nextId(), ids);
  }

  // ---- changing a part

  /// The changes of records that set the value at the steps' end.
  ///
  /// @return null if the container of the value does not exist
  public static @Nullable Change set(
      Records records, byte[] document, List<Step> steps, byte[] value, NodeNames names) {
    int last = steps.size() - 1;
    Located container = Located.find(records, document, steps, last);
    if (container == null) {
      return null;
    }
    if (!container.isSpread()) {
      return editOnly(container, new Edit.Set(container.rest(steps), value));
    }
    Step step = steps.get(last);
    byte[] prefix = Keys.below(container.prefix(), step);
    List<byte[]> deletes = recordsBelow(records, container, step);
    SpreadWriter writer = new SpreadWriter(names);
    if (step instanceof Step.Entry) {
      writer.alone(value, 0, step.node(), prefix);
      return new Change(deletes, writer.puts(), List.of());
    }
    byte[] member = writer.inRun(value, 0, step.node(), prefix);
    return new Change(
        deletes,
        writer.puts(),
        List.of(Holder.run(container.prefix(), step).edit(new Edit.Set(List.of(step), member))));
  }

  /// The changes of records that remove the value at the steps' end.
  ///
  /// @return null if the container of the value does not exist
  public static @Nullable Change remove(Records records, byte[] document, List<Step> steps) {
    int last = steps.size() - 1;
    Located container = Located.find(records, document, steps, last);
    if (container == null) {
      return null;
    }
    if (!container.isSpread()) {
      return editOnly(container, new Edit.Remove(container.rest(steps)));
    }
    Step step = steps.get(last);
    List<byte[]> deletes = recordsBelow(records, container, step);
    if (step instanceof Step.Entry) {
      return new Change(deletes, List.of(), List.of());
    }
    List<RecordEdit> edits = new ArrayList<>();
    edits.add(Holder.run(container.prefix(), step).edit(new Edit.Remove(List.of(step))));
    if (step instanceof Step.Element(int _, int id)) {
      SpreadOrder order = SpreadOrder.read(container.bytes(), container.pos());
      order.remove(id);
      edits.add(setOrder(container, steps.subList(0, last), order.toValue(order.nextId())));
    }
    return new Change(deletes, List.of(), edits);
  }

  /// The changes of records that insert an element into the array at the steps' end.
  ///
  /// @param element the new element
  /// @param before the id of the element to stand before, or -1 for the end
  /// @return null if there is no array
  public static @Nullable Change insert(
      Records records,
      byte[] document,
      Step.Element element,
      List<Step> steps,
      int before,
      byte[] value,
      NodeNames names) {
    Located array = Located.find(records, document, steps, steps.size());
    if (array == null || array.type() != ValueType.ARRAY) {
      return null;
    }
    if (!array.isSpread()) {
      return editOnly(array, new Edit.Insert(array.rest(steps), element.id(), before, value));
    }
    SpreadWriter writer = new SpreadWriter(names);
    byte[] member = writer.inRun(value, 0, element.node(), Keys.below(array.prefix(), element));
    SpreadOrder order = SpreadOrder.read(array.bytes(), array.pos());
    order.insert(element.id(), before);
    return new Change(
        List.of(),
        writer.puts(),
        List.of(
            Holder.run(array.prefix(), element).edit(new Edit.Set(List.of(element), member)),
            setOrder(array, steps, order.toValue(element.id() + 1))));
  }

  private static Change editOnly(Located at, Edit edit) {
    return new Change(List.of(), List.of(), List.of(at.holder().edit(edit)));
  }

  private static RecordEdit setOrder(Located array, List<Step> steps, byte[] order) {
    return array.holder().edit(new Edit.Set(array.rest(steps), order));
  }

  /// The keys of the records that a member of a spread container has beside its run.
  private static List<byte[]> recordsBelow(Records records, Located container, Step step) {
    List<byte[]> keys = new ArrayList<>();
    if (mayHaveRecords(records, container.prefix(), step)) {
      byte[] prefix = Keys.below(container.prefix(), step);
      try (RecordCursor old = records.scan(prefix, Keys.afterDocument(prefix))) {
        while (old.next()) {
          keys.add(old.key());
        }
      }
    }
    return keys;
  }

  private static boolean mayHaveRecords(Records records, byte[] prefix, Step step) {
    if (step instanceof Step.Entry) {
      return true;
    }
    Holder holder = Holder.run(prefix, step);
    byte[] run = records.get(holder.key());
    int pos = run == null ? -1 : holder.find(run, step);
    return run != null && pos >= 0 && isMark(run[pos]);
  }
}
