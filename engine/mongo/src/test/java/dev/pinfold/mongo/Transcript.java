package dev.pinfold.mongo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoDatabase;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;

/// Commands with the answers of a real MongoDB, from the resource `answers.txt`.
///
/// A line `# name` starts a case in an empty database. Each command is followed by a line `=>
/// answer`.
record Transcript(String name, List<String> lines) {
  private static final JsonWriterSettings TYPED =
      JsonWriterSettings.builder().outputMode(JsonMode.SHELL).build();

  /// The error codes that are compared. For other errors, only the failure is.
  private static final Set<Integer> CODES =
      Set.of(
          1, 5, 27, 28, 40, 48, 54, 85, 86, 121, 166, 167, 201, 11_000, 17_261, 17_262, 40_218,
          28_656, 28_657, 28_714);

  static List<Transcript> recorded() throws IOException {
    try (InputStream text = Transcript.class.getResourceAsStream("answers.txt")) {
      return Stream.of(new String(text.readAllBytes(), UTF_8).split("\n\n", -1))
          .map(block -> block.lines().toList())
          .map(block -> new Transcript(block.getFirst(), block.subList(1, block.size())))
          .toList();
    }
  }

  /// Runs the commands, and returns them with the answers of the given database.
  Transcript replayed(MongoDatabase database) {
    database.drop();
    return new Transcript(
        name,
        lines.stream()
            .filter(line -> !line.startsWith("=>"))
            .flatMap(command -> Stream.of(command, "=> " + answer(database, command)))
            .toList());
  }

  private static String answer(MongoDatabase database, String command) {
    try {
      BsonDocument answer = database.runCommand(BsonDocument.parse(command), BsonDocument.class);
      if (answer.containsKey("writeErrors")) {
        return failure(answer.getArray("writeErrors").getFirst().asDocument());
      }
      if (answer.containsKey("cursor")) {
        return answer.getDocument("cursor").getArray("firstBatch").stream()
            .map(found -> found.asDocument().toJson(TYPED))
            .toList()
            .toString();
      }
      BsonDocument compared = new BsonDocument();
      Stream.of("n", "nModified", "value", "values", "numIndexesAfter")
          .filter(answer::containsKey)
          .forEach(name -> compared.put(name, answer.get(name)));
      return compared.toJson(TYPED);
    } catch (MongoCommandException e) {
      return failure(e.getResponse());
    }
  }

  private static String failure(BsonDocument error) {
    int code = error.getInt32("code").getValue();
    return (CODES.contains(code) ? "error " + code : "error")
        + (code == 121 ? " " + error.getDocument("errInfo").toJson(TYPED) : "");
  }

  @Override
  public String toString() {
    return name + "\n" + String.join("\n", lines) + "\n";
  }
}
