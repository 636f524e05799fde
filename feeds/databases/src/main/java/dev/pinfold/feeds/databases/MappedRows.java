package dev.pinfold.feeds.databases;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy.Refusal;
import dev.pinfold.feeds.DocumentRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.databases.DocumentField.UnmappableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The fields of some rows, converted to their configured types.
///
/// @param refused the reason for each invalid row, by key
record MappedRows(List<Mapped> accepted, Map<String, Refusal> refused) {
  /// A valid row.
  ///
  /// @param values by field name, without those that are null
  record Mapped(Row row, Map<String, Object> values) {}

  /// A sink's own condition on the values of a row.
  interface Validator {
    void validate(Map<String, Object> values) throws UnmappableException;
  }

  /// @param rows must be documents, unless there are no fields
  static MappedRows of(List<Row> rows, List<DocumentField> fields, Validator validator) {
    MappedRows mapped = new MappedRows(new ArrayList<>(), new HashMap<>());
    for (Row row : rows) {
      try {
        Map<String, Object> values = fields.isEmpty() ? Map.of() : values(row, fields);
        validator.validate(values);
        mapped.accepted.add(new Mapped(row, values));
      } catch (UnmappableException e) {
        mapped.refused.put(row.key(), new Refusal(String.valueOf(e.getMessage()), true));
      }
    }
    return mapped;
  }

  /// Returns the keys that a batch of these rows changes. An invalid row keeps its older version.
  List<String> changedKeys(Batch batch) {
    return batch.keys().stream().filter(key -> !refused.containsKey(key)).toList();
  }

  private static Map<String, Object> values(Row row, List<DocumentField> fields)
      throws UnmappableException {
    JsonNode document;
    try {
      document = RowJson.MAPPER.readTree(((DocumentRow) row).document());
    } catch (JsonProcessingException e) {
      throw new UnmappableException("cannot parse the document: " + e.getOriginalMessage());
    }
    Map<String, Object> values = new HashMap<>();
    for (DocumentField field : fields) {
      Object value = field.valueIn(document);
      if (value != null) {
        values.put(field.name(), value);
      }
    }
    return values;
  }
}
