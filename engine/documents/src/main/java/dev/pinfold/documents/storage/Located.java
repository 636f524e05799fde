package dev.pinfold.documents.storage;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.Edit;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.Step;
import dev.pinfold.documents.value.ValueType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A value found in a document: the record that holds it, and its position there.
///
/// @param depth number of steps from the document to the value of the record, or to the container
///     of its run
/// @param bytes the record's bytes
/// @param pos the value's position in them
/// @param prefix of the keys of all further records of the value
record Located(Holder holder, int depth, byte[] bytes, int pos, byte[] prefix) {

  /// Locates the document's root; returns null if the document does not exist.
  static @Nullable Located document(Records records, byte[] document) {
    byte[] first = records.get(document);
    return first == null
        ? null
        : new Located(
            new Holder(document, DocumentLayout.Form.VALUE, NodeNames.ROOT), 0, first, 0, document);
  }

  /// Locates the value after the first `count` steps; returns null if it does not exist. Reads only
  /// the records along the path.
  static @Nullable Located find(Records records, byte[] document, List<Step> steps, int count) {
    Located at = document(records, document);
    return at == null ? null : at.follow(records, steps, 0, count);
  }

  /// Follows the steps from `from` (inclusive) to `to` (exclusive); `from` of them lead here.
  @Nullable Located follow(Records records, List<Step> steps, int from, int to) {
    Located at = this;
    for (int i = from; i < to && at != null; i++) {
      at = at.step(records, i == 0 ? NodeNames.ROOT : steps.get(i - 1).node(), steps.get(i), i);
    }
    return at;
  }

  /// @param node the node of this value
  /// @param above how many steps lead to this value
  private @Nullable Located step(Records records, int node, Step step, int above) {
    if (!isSpread()) {
      int found = Edit.findPart(bytes, pos, node, step);
      return found < 0
          ? null
          : new Located(holder, depth, bytes, found, Keys.below(prefix, step))
              .resolved(records, step, above);
    }
    if ((step instanceof Step.Element) != (type() == ValueType.ARRAY)) {
      return null;
    }
    if (step instanceof Step.Entry) {
      return alone(records, Keys.below(prefix, step), step, above);
    }
    Holder run = Holder.run(prefix, step);
    byte[] members = records.get(run.key());
    return members == null ? null : inRun(records, run, members, prefix, step, above);
  }

  /// The value of a field or an element in its run, or null if the run does not have it.
  ///
  /// @param prefix of the records of the container
  /// @param above how many steps lead to the container
  static @Nullable Located inRun(
      Records records, Holder run, byte[] members, byte[] prefix, Step step, int above) {
    int found = run.find(members, step);
    return found < 0
        ? null
        : new Located(run, above, members, found, Keys.below(prefix, step))
            .resolved(records, step, above);
  }

  /// This value, or what its mark refers to.
  private Located resolved(Records records, Step step, int above) {
    if (bytes[pos] != Packed.ELSEWHERE) {
      return this;
    }
    Located alone = alone(records, prefix, step, above);
    if (alone == null) {
      throw missing(prefix);
    }
    return alone;
  }

  private static @Nullable Located alone(Records records, byte[] prefix, Step step, int above) {
    Holder own = Holder.own(prefix, step.node());
    byte[] value = records.get(own.key());
    return value == null ? null : new Located(own, above + 1, value, 0, prefix);
  }

  static ProblemException missing(byte[] prefix) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CORRUPT,
                ErrorCodes.RECORD_MISSING,
                "a record of document \""
                    + Keys.id(prefix)
                    + "\" is missing; run `pinfold db check`")
            .with("document", Keys.id(prefix)));
  }

  ValueType type() {
    return Packed.type(bytes, pos);
  }

  /// Returns whether this is a container with its members in further records.
  boolean isSpread() {
    return DocumentLayout.isSpread(bytes[pos]);
  }

  /// The steps that lead on from the beginning of the record.
  List<Step> rest(List<Step> steps) {
    return steps.subList(depth, steps.size());
  }
}
