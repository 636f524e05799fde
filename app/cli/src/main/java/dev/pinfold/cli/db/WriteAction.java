package dev.pinfold.cli.db;

import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Input;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Base class of commands that write one document, either in their own transaction or as a line of
/// a batch.
abstract class WriteAction extends DocumentAction {

  private byte[] value = {};

  /// The result of a write.
  ///
  /// @param result the JSON form
  /// @param line the text for standard output, or empty
  /// @param note the text for standard error, or empty
  record Written(Map<String, Object> result, String line, String note) {}

  /// Performs the write. Called again if the transaction is retried.
  abstract Written apply(DatabaseTransaction transaction);

  /// Returns the value argument, or null if it was omitted.
  abstract @Nullable String given();

  /// Whether the value is read from standard input.
  boolean isValuePiped() {
    String text = given();
    return text == null || text.equals(Input.STANDARD);
  }

  /// The value to be written, as JSON.
  final byte[] value() {
    String text = given();
    return text == null || isValuePiped() ? value : text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  void prepare() throws IOException {
    if (isValuePiped()) {
      try (Input in = common.open(Input.STANDARD)) {
        value = in.readAllBytes();
      }
    }
  }

  @Override
  final ExitCode run(Database database) {
    if (!creates()) {
      existing(database, collection);
    }
    Written written = database.transact(this::apply);
    Output output = output();
    if (output.isJson()) {
      output.json(written.result());
    } else if (!written.line().isEmpty()) {
      output.line(written.line());
    }
    if (!written.note().isEmpty()) {
      output.note(written.note());
    }
    return ExitCode.DONE;
  }

  /// Inserts the value into an array.
  final Written insert(DatabaseTransaction transaction, ElementPlace place) {
    int element =
        transaction.insertElement(collection, id, place.array(), place.position(), value());
    Map<String, Object> result = result("inserted");
    result.put("path", place.array().toString());
    result.put("element", element);
    return new Written(result, "#" + element, "");
  }

  /// Returns the JSON fields common to all write results.
  final Map<String, Object> result(String what) {
    return Json.object("result", what, "collection", collection, "id", id);
  }
}
