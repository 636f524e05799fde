package dev.pinfold.documents.storage;

import dev.pinfold.documents.storage.DocumentLayout.Form;
import dev.pinfold.documents.storage.DocumentLayout.RecordEdit;
import dev.pinfold.documents.value.Edit;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.Step;

/// Describes a record that contains values of a document: its key and how to interpret its bytes.
///
/// @param node the node of the record's value; for a run of members the node before its first
record Holder(byte[] key, Form form, int node) {

  /// The record that a value has to itself.
  ///
  /// @param prefix of the records of the value
  static Holder own(byte[] prefix, int node) {
    return new Holder(Keys.own(prefix), Form.VALUE, node);
  }

  /// The run that holds a field or an element of a spread container, whether it exists or not.
  ///
  /// @param prefix of the records of the container
  static Holder run(byte[] prefix, Step step) {
    return switch (step) {
      case Step.Field(int child) ->
          new Holder(Keys.run(prefix, child), Form.MEMBERS, Keys.beforeRun(child));
      case Step.Element(int _, int id) ->
          new Holder(Keys.run(prefix, id), Form.ELEMENTS, NodeNames.NONE);
      case Step.Entry _ ->
          throw new IllegalStateException("map entries are stored in separate records");
    };
  }

  /// The position of a value in this run, or -1.
  ///
  /// @param run the record's bytes
  int find(byte[] run, Step step) {
    return switch (step) {
      case Step.Field(int child) -> Packed.findField(run, 0, run.length, node, child);
      case Step.Element(int _, int id) -> findElement(run, id);
      case Step.Entry _ -> -1;
    };
  }

  private static int findElement(byte[] run, int id) {
    int at = 0;
    while (at < run.length) {
      int value = Packed.skipVarint(run, at);
      if (Packed.varint(run, at) == id) {
        return value;
      }
      at = Packed.skip(run, value);
    }
    return -1;
  }

  RecordEdit edit(Edit edit) {
    return new RecordEdit(key, form, node, edit);
  }
}
