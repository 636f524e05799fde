package dev.pinfold.documents.value;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An edit of one path in a packed value. Edits of disjoint paths commute, so transactions that
/// lock different paths of one document can commit in any order. New fields of an object appear in
/// commit order.
public sealed interface Edit {

  /// Sets the value at a place. All containers on the way exist.
  record Set(List<Step> steps, byte[] value) implements Edit {}

  /// Removes the value at a place, if any.
  record Remove(List<Step> steps) implements Edit {}

  /// Inserts an element into an array.
  ///
  /// @param array the array's place
  /// @param id the new element's id, not less than the array's next id
  /// @param before the id of the element to stand before, or -1 for the end
  record Insert(List<Step> array, int id, int before, byte[] value) implements Edit {}

  /// Applies the edit to the value at the start of `packed`.
  ///
  /// @param node the value's node
  /// @throws IllegalStateException if the containers of the place do not exist
  default byte[] apply(byte[] packed, int node) {
    PackedBuffer out = new PackedBuffer(packed.length + 64);
    new Rewrite(packed, this, out).value(0, node, 0);
    return out.toBytes();
  }

  /// Applies the edit to a run of members or elements without a container around them.
  ///
  /// @param node the container's node, or what else the first distance is counted from
  /// @param depth how many steps lead to the container
  /// @param array whether the run is of `(id, value)` elements rather than of members
  default byte[] applyToRun(byte[] run, int node, int depth, boolean array) {
    PackedBuffer out = new PackedBuffer(run.length + 64);
    Rewrite rewrite = new Rewrite(run, this, out);
    if (array) {
      rewrite.elementRun(depth);
    } else {
      rewrite.members(0, run.length, node, depth);
    }
    return out.toBytes();
  }

  /// The steps to the place, or for [Insert] to the array.
  private List<Step> place() {
    return switch (this) {
      case Set(List<Step> steps, byte[] _) -> steps;
      case Remove(List<Step> steps) -> steps;
      case Insert(List<Step> steps, int _, int _, byte[] _) -> steps;
    };
  }

  /// Copies a value and applies the edit on the way. Everything beside the place is copied as
  /// bytes; only the containers around it get new lengths.
  final class Rewrite {
    private final byte[] b;
    private final Edit edit;
    private final List<Step> steps;
    private final PackedBuffer out;

    private Rewrite(byte[] b, Edit edit, PackedBuffer out) {
      this.b = b;
      this.edit = edit;
      this.steps = edit.place();
      this.out = out;
    }

    private void value(int pos, int node, int depth) {
      if (depth == steps.size()) {
        switch (edit) {
          case Set(List<Step> _, byte[] value) -> out.putBytes(value);
          case Remove(List<Step> _) ->
              throw new IllegalStateException("cannot remove a value from a missing container");
          case Insert insert -> insert(pos, insert);
        }
        return;
      }
      switch (b[pos]) {
        case Packed.OBJECT, Packed.ORDERED_OBJECT -> {
          if (steps.get(depth) instanceof Step.Element) {
            throw new IllegalStateException("an array element step was applied to an object");
          }
          MemberPlace place = MemberPlace.find(b, pos, node, steps.get(depth));
          if (place.isThere()) {
            member(pos, place, depth);
          } else if (removesAt(depth)) {
            out.putBytes(b, pos, Packed.skip(b, pos));
          } else {
            int mark = place.beginLonger(b, pos, node, out);
            part(-1, depth);
            out.end(mark);
          }
        }
        case Packed.SEQUENCE, Packed.ARRAY -> array(pos, depth);
        default ->
            throw new IllegalStateException(
                "no container at step " + depth + " of " + steps + ": tag " + b[pos]);
      }
    }

    /// Writes the new value at step `depth`.
    private void part(int pos, int depth) {
      Step step = steps.get(depth);
      if (depth + 1 < steps.size() || edit instanceof Insert) {
        if (pos < 0) {
          throw new IllegalStateException("no value at step " + depth + " of " + steps);
        }
        value(pos, step.node(), depth + 1);
      } else if (edit instanceof Set set) {
        out.putBytes(set.value());
      }
    }

    private boolean removesAt(int depth) {
      return edit instanceof Remove && depth + 1 == steps.size();
    }

    /// Writes an object in which one member changes or goes.
    private void member(int pos, MemberPlace place, int depth) {
      int from = Packed.skipVarint(b, pos + 1);
      int to = from + Packed.varint(b, pos + 1);
      int rest = Packed.skip(b, place.value());
      int mark = out.begin(b[pos]);
      if (removesAt(depth)) {
        out.putBytes(b, from, place.start());
        rest = place.closeGap(b, pos, rest, to, out);
      } else {
        out.putBytes(b, from, place.value());
        part(place.value(), depth);
      }
      out.putBytes(b, rest, to);
      out.end(mark);
    }

    /// Writes a run of fields, which are in the order of their nodes.
    private void members(int from, int to, int node, int depth) {
      if (!(steps.get(depth) instanceof Step.Field(int child))) {
        throw new IllegalStateException("no field: " + steps.get(depth));
      }
      field(from, to, node, child, depth);
    }

    private void field(int from, int to, int node, int child, int depth) {
      int at = from;
      int current = node;
      // The members before the child keep their bytes.
      while (at < to) {
        int distance = Packed.varint(b, at);
        if (distance == 0 || current + distance >= child) {
          break;
        }
        current += distance;
        at = Packed.skip(b, Packed.skipVarint(b, at));
      }
      out.putBytes(b, from, at);
      int distance = at < to ? Packed.varint(b, at) : 0;
      boolean present = distance != 0 && current + distance == child;
      int value = present ? Packed.skipVarint(b, at) : -1;
      int rest = present ? Packed.skip(b, value) : at;
      int restFrom = present ? child : current;
      int written = current;
      if (!removesAt(depth)) {
        out.putVarint(child - current);
        part(value, depth);
        written = child;
      }
      // The distance of the next member is relative to another neighbour now.
      if (rest < to && Packed.varint(b, rest) != 0) {
        out.putVarint(restFrom + Packed.varint(b, rest) - written);
        rest = Packed.skipVarint(b, rest);
      }
      out.putBytes(b, rest, to);
    }

    private void array(int pos, int depth) {
      if (!(steps.get(depth) instanceof Step.Element(int _, int id))) {
        throw new IllegalStateException("a field step was applied to an array");
      }
      Packed.Elements elements = new Packed.Elements(b, pos);
      if (b[pos] == Packed.SEQUENCE && !removesAt(depth)) {
        int mark = out.begin(Packed.SEQUENCE);
        boolean found = false;
        while (elements.next()) {
          if (elements.id() == id) {
            part(elements.value(), depth);
            found = true;
          } else {
            out.putBytes(b, elements.value(), Packed.skip(b, elements.value()));
          }
        }
        requireFound(found, id);
        out.end(mark);
        return;
      }
      int nextId = elements.nextId();
      int mark = out.begin(Packed.ARRAY);
      out.putVarint(nextId);
      boolean found = removesAt(depth);
      while (elements.next()) {
        if (elements.id() != id) {
          element(elements.id(), elements.value());
        } else if (!removesAt(depth)) {
          out.putVarint(id);
          part(elements.value(), depth);
          found = true;
        }
      }
      requireFound(found, id);
      out.end(mark);
    }

    private void requireFound(boolean found, int id) {
      if (!found) {
        throw new IllegalStateException("no element #" + id + " on the path " + steps);
      }
    }

    private void element(int id, int value) {
      out.putVarint(id).putBytes(b, value, Packed.skip(b, value));
    }

    private void elementRun(int depth) {
      if (!(steps.get(depth) instanceof Step.Element(int _, int id))) {
        throw new IllegalStateException("a field step was applied to an array");
      }
      int at = 0;
      boolean done = false;
      while (at < b.length) {
        int current = Packed.varint(b, at);
        int value = Packed.skipVarint(b, at);
        if (current >= id && !done) {
          done = true;
          if (!removesAt(depth)) {
            out.putVarint(id);
            part(current == id ? value : -1, depth);
          }
          if (current == id) {
            at = Packed.skip(b, value);
            continue;
          }
        }
        element(current, value);
        at = Packed.skip(b, value);
      }
      if (!done && !removesAt(depth)) {
        out.putVarint(id);
        part(-1, depth);
      }
    }

    private void insert(int pos, Insert insert) {
      Packed.Elements elements = new Packed.Elements(b, pos);
      boolean placed = false;
      int nextId = elements.nextId();
      if (insert.id() < nextId) {
        throw new IllegalStateException("element id " + insert.id() + " is already in use");
      }
      boolean sequence = b[pos] == Packed.SEQUENCE && insert.before() < 0 && insert.id() == nextId;
      int mark = out.begin(sequence ? Packed.SEQUENCE : Packed.ARRAY);
      if (!sequence) {
        out.putVarint(insert.id() + 1);
      }
      while (elements.next()) {
        if (elements.id() == insert.before()) {
          out.putVarint(insert.id()).putBytes(insert.value());
          placed = true;
        }
        if (!sequence) {
          out.putVarint(elements.id());
        }
        out.putBytes(b, elements.value(), Packed.skip(b, elements.value()));
      }
      if (!placed) {
        if (insert.before() >= 0) {
          throw new IllegalStateException("no element #" + insert.before() + " to insert before");
        }
        if (!sequence) {
          out.putVarint(insert.id());
        }
        out.putBytes(insert.value());
      }
      out.end(mark);
    }
  }

  /// The position of the value at the steps' end, or -1.
  static int find(byte[] b, int pos, int node, List<Step> steps) {
    int at = pos;
    int current = node;
    for (Step step : steps) {
      at = findPart(b, at, current, step);
      if (at < 0) {
        return -1;
      }
      current = step.node();
    }
    return at;
  }

  /// The position of the part that one step leads to, or -1.
  static int findPart(byte[] b, int pos, int node, Step step) {
    return switch (step) {
      case Step.Field(int child) -> isObject(b[pos]) ? Packed.findField(b, pos, node, child) : -1;
      case Step.Entry entry -> isObject(b[pos]) ? Packed.findEntry(b, pos, entry.utf8()) : -1;
      case Step.Element(int _, int id) ->
          b[pos] == Packed.SEQUENCE || b[pos] == Packed.ARRAY ? Packed.findElement(b, pos, id) : -1;
    };
  }

  private static boolean isObject(byte tag) {
    return tag == Packed.OBJECT || tag == Packed.ORDERED_OBJECT;
  }

  /// The bytes at the steps' end, or null.
  static byte @Nullable [] read(byte[] b, int pos, int node, List<Step> steps) {
    int at = find(b, pos, node, steps);
    return at < 0 ? null : Packed.copy(b, at);
  }
}
