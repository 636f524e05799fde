package dev.pinfold.mongo.values;

import dev.pinfold.base.ErrorCodes;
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
      case ErrorCodes.DUPLICATE_VALUE -> Code.DUPLICATE_KEY;
      case ErrorCodes.INDEX_PARALLEL_ARRAYS -> Code.CANNOT_INDEX_PARALLEL_ARRAYS;
      case ErrorCodes.INVALID_INDEX ->
          Stream.of(
                  Code.CANNOT_BUILD_INDEX_KEYS,
                  Code.LANGUAGE_NOT_A_STRING,
                  Code.LANGUAGE_UNSUPPORTED)
              .filter(each -> each.name().equals(problem.details().get("mongodb_code")))
              .findFirst()
              .orElse(Code.CANNOT_CREATE_INDEX);
      case ErrorCodes.CHANGES_GONE -> Code.CHANGE_STREAM_HISTORY_LOST;
      case ErrorCodes.INVALID_CHANGE_POSITION -> Code.CHANGE_STREAM_FATAL_ERROR;
      case ErrorCodes.SHARD_UNAVAILABLE,
          ErrorCodes.OUTCOME_UNKNOWN,
          ErrorCodes.RESTORE_UNFINISHED,
          ErrorCodes.VIEW_LOST,
          ErrorCodes.UPGRADE_INCOMPLETE ->
          Code.HOST_UNREACHABLE;
      case ErrorCodes.SCHEMA_MEMORY_EXCEEDED, ErrorCodes.MEMORY_IN_USE ->
          Code.EXCEEDED_MEMORY_LIMIT;
      case ErrorCodes.DISK_FULL -> Code.OUT_OF_DISK_SPACE;
      case ErrorCodes.DOCUMENT_TOO_LARGE -> Code.B_S_O_N_OBJECT_TOO_LARGE;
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
