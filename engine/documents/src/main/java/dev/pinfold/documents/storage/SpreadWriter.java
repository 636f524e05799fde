package dev.pinfold.documents.storage;

import static dev.pinfold.documents.storage.DocumentLayout.MEMBER_BYTES_MAX;
import static dev.pinfold.documents.storage.DocumentLayout.RECORD_BYTES_TARGET;

import dev.pinfold.documents.storage.DocumentLayout.Put;
import dev.pinfold.documents.value.MemberOrder;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.PackedBuffer;
import dev.pinfold.documents.value.Step;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.LongStream;

/// Writes values that are too large for one record. Each call returns what replaces the value in
/// its container's record, and adds the remaining records to [#puts].
///
/// A `prefix` is the common prefix of the keys of all records of the value. Not thread-safe.
final class SpreadWriter {

  private final NodeNames names;
  private final List<Put> puts = new ArrayList<>();

  SpreadWriter(NodeNames names) {
    this.names = names;
  }

  /// The records written so far.
  List<Put> puts() {
    return puts;
  }

  /// Writes a member of a run. Up to [DocumentLayout#MEMBER_BYTES_MAX] bytes it is returned itself,
  /// above that a reference.
  byte[] inRun(byte[] b, int pos, int node, byte[] prefix) {
    int size = Packed.skip(b, pos) - pos;
    if (size <= MEMBER_BYTES_MAX) {
      return Packed.copy(b, pos);
    }
    if (size <= RECORD_BYTES_TARGET || !Packed.isContainer(b, pos)) {
      puts.add(new Put(Keys.own(prefix), Packed.copy(b, pos)));
      return new byte[] {Packed.ELSEWHERE};
    }
    return spread(b, pos, node, prefix);
  }

  /// Writes a value into a record of its own, as the members of a spread map have it.
  void alone(byte[] b, int pos, int node, byte[] prefix) {
    int size = Packed.skip(b, pos) - pos;
    byte[] value =
        size <= RECORD_BYTES_TARGET || !Packed.isContainer(b, pos)
            ? Packed.copy(b, pos)
            : spread(b, pos, node, prefix);
    puts.add(new Put(Keys.own(prefix), value));
  }

  /// Writes the members of a container into runs and records of their own.
  byte[] spread(byte[] b, int pos, int node, byte[] prefix) {
    return switch (Packed.type(b, pos)) {
      case OBJECT -> object(b, pos, node, prefix);
      case ARRAY -> array(b, pos, node, prefix);
      default -> throw new IllegalStateException("a scalar cannot be spread");
    };
  }

  private byte[] object(byte[] b, int pos, int node, byte[] prefix) {
    byte[] order = MemberOrder.of(b, pos, node);
    if (order != null) {
      puts.add(new Put(Keys.order(prefix), order));
      return object(MemberOrder.without(b, pos, node), 0, node, prefix);
    }
    Packed.Members members = new Packed.Members(b, pos, node);
    int run = -1;
    int last = 0;
    PackedBuffer out = new PackedBuffer(1024);
    while (members.next()) {
      if (members.isEntry()) {
        Step.Entry step =
            new Step.Entry(
                names.findEntry(node), new String(members.name(), StandardCharsets.UTF_8));
        alone(b, members.value(), step.node(), Keys.below(prefix, step));
        continue;
      }
      int child = members.node();
      if (child >>> Keys.RUN_SHIFT != run) {
        putRun(prefix, run, out);
        run = child >>> Keys.RUN_SHIFT;
        last = Keys.beforeRun(child);
        out = new PackedBuffer(1024);
      }
      out.putVarint(child - last);
      last = child;
      out.putBytes(inRun(b, members.value(), child, Keys.below(prefix, new Step.Field(child))));
    }
    putRun(prefix, run, out);
    return new PackedBuffer(8).spreadObject(node).toBytes();
  }

  private byte[] array(byte[] b, int pos, int node, byte[] prefix) {
    Packed.Elements elements = new Packed.Elements(b, pos);
    SpreadOrder order = new SpreadOrder();
    int nextId = elements.nextId();
    while (elements.next()) {
      order.append(elements.id());
    }
    int element = names.findElement(node);
    int run = -1;
    PackedBuffer out = new PackedBuffer(1024);
    for (PrimitiveIterator.OfLong places = byId(b, pos, order.isAscending()); places.hasNext(); ) {
      long place = places.nextLong();
      int id = (int) (place >>> 32);
      if (id >>> Keys.RUN_SHIFT != run) {
        putRun(prefix, run, out);
        run = id >>> Keys.RUN_SHIFT;
        out = new PackedBuffer(1024);
      }
      byte[] below = Keys.below(prefix, new Step.Element(element, id));
      out.putVarint(id).putBytes(inRun(b, (int) place, element, below));
    }
    putRun(prefix, run, out);
    return order.toValue(nextId);
  }

  /// Returns the elements in the order of their ids. An array can have millions, so each is one
  /// number (its id, then its position), and they are collected only if they need sorting.
  private static PrimitiveIterator.OfLong byId(byte[] b, int pos, boolean isAscending) {
    Packed.Elements elements = new Packed.Elements(b, pos);
    LongStream places =
        LongStream.generate(
                () -> elements.next() ? (long) elements.id() << 32 | elements.value() : -1)
            .takeWhile(place -> place >= 0);
    return (isAscending ? places : places.sorted()).iterator();
  }

  private void putRun(byte[] prefix, int run, PackedBuffer out) {
    if (run >= 0) {
      puts.add(new Put(Keys.run(prefix, run << Keys.RUN_SHIFT), out.toBytes()));
    }
  }
}
