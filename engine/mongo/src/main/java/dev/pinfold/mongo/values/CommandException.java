package dev.pinfold.mongo.values;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.DateTimeException;
import java.util.stream.Stream;
import org.bson.BSONException;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;

/// An error to return to a MongoDB client.
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int MESSAGE_MAX = 2_000;

  private final Code code;
  private final BsonDocument details;

  public CommandException(Code code, String message, BsonDocument details) {
    super(message.substring(0, Math.min(MESSAGE_MAX, message.length())), null, false, false);
    this.code = code;
    this.details = details;
  }

  /// Converts any failure to a client error. Unexpected failures are logged.
  public static CommandException of(RuntimeException failure) {
    return switch (failure) {
      case CommandException told -> told;
      case ProblemException engine -> codeOf(engine.problem()).of(engine.problem().message());
      case BsonInvalidOperationException _ ->
          Code.TYPE_MISMATCH.of(String.valueOf(failure.getMessage()));
      case BSONException _, DateTimeException _, ArithmeticException _, NumberFormatException _ ->
          Code.BAD_VALUE.of(String.valueOf(failure.getMessage()));
      default -> {
        System.getLogger(CommandException.class.getName())
            .log(System.Logger.Level.ERROR, "internal error in a MongoDB command", failure);
        yield Code.INTERNAL_ERROR.of("internal error; see the server log for details");
      }
    };
  }

  private static Code codeOf(Problem problem) {
    return switch (problem.code()) {
      case "duplicate_value" -> Code.DUPLICATE_KEY;
      case "index_parallel_arrays" -> Code.CANNOT_INDEX_PARALLEL_ARRAYS;
      case "invalid_index" ->
          Stream.of(
                  Code.CANNOT_BUILD_INDEX_KEYS,
                  Code.LANGUAGE_NOT_A_STRING,
                  Code.LANGUAGE_UNSUPPORTED)
              .filter(each -> each.name().equals(problem.details().get("mongodb_code")))
              .findFirst()
              .orElse(Code.CANNOT_CREATE_INDEX);
      case "changes_gone" -> Code.CHANGE_STREAM_HISTORY_LOST;
      case "invalid_change_position" -> Code.CHANGE_STREAM_FATAL_ERROR;
      case "shard_unavailable", "outcome_unknown", "view_lost", "upgrade_incomplete" ->
          Code.HOST_UNREACHABLE;
      case "schema_memory_exceeded", "memory_in_use" -> Code.EXCEEDED_MEMORY_LIMIT;
      case "disk_full" -> Code.OUT_OF_DISK_SPACE;
      case "document_too_large" -> Code.B_S_O_N_OBJECT_TOO_LARGE;
      default ->
          switch (problem.kind()) {
            case INVALID, NOT_FOUND, LIMIT -> Code.BAD_VALUE;
            case CONFLICT -> Code.WRITE_CONFLICT;
            case BUSY -> Code.LOCK_TIMEOUT;
            case UNAVAILABLE, CORRUPT, CANCELLED, INTERNAL -> Code.INTERNAL_ERROR;
          };
    };
  }

  public Code code() {
    return code;
  }

  public BsonDocument toDocument() {
    BsonDocument told =
        Values.document("code", code.number(), "codeName", code.codeName(), "errmsg", getMessage());
    told.putAll(details);
    return told;
  }
}
