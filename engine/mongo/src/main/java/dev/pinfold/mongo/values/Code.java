package dev.pinfold.mongo.values;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/// MongoDB's error codes, which drivers and tools act on.
public enum Code {
  INTERNAL_ERROR(1),
  BAD_VALUE(2),
  GRAPH_CONTAINS_CYCLE(5),
  HOST_UNREACHABLE(6),
  FAILED_TO_PARSE(9),
  USER_NOT_FOUND(11),
  UNAUTHORIZED(13),
  TYPE_MISMATCH(14),
  OVERFLOW(15),
  AUTHENTICATION_FAILED(18),
  LOCK_TIMEOUT(24),
  NAMESPACE_NOT_FOUND(26),
  INDEX_NOT_FOUND(27),
  PATH_NOT_VIABLE(28),
  ROLE_NOT_FOUND(31),
  CONFLICTING_UPDATE_OPERATORS(40),
  CURSOR_NOT_FOUND(43),
  NO_MATCHING_DOCUMENT(47),
  NAMESPACE_EXISTS(48),
  MAX_TIME_M_S_EXPIRED(50),
  DOLLAR_PREFIXED_FIELD_NAME(52),
  INVALID_ID_FIELD(53),
  NOT_SINGLE_VALUE_FIELD(54),
  EMPTY_FIELD_NAME(56),
  COMMAND_NOT_FOUND(59),
  IMMUTABLE_FIELD(66),
  CANNOT_CREATE_INDEX(67),
  INVALID_OPTIONS(72),
  INVALID_NAMESPACE(73),
  UNKNOWN_REPL_WRITE_CONCERN(79),
  INDEX_OPTIONS_CONFLICT(85),
  INDEX_KEY_SPECS_CONFLICT(86),
  UNSATISFIABLE_WRITE_CONCERN(100),
  WRITE_CONFLICT(112),
  DOCUMENT_VALIDATION_FAILURE(121),
  EXCEEDED_MEMORY_LIMIT(146),
  VIEW_DEPTH_LIMIT_EXCEEDED(165),
  COMMAND_NOT_SUPPORTED_ON_VIEW(166),
  OPTION_NOT_SUPPORTED_ON_VIEW(167),
  INVALID_PIPELINE_OPERATOR(168),
  CANNOT_INDEX_PARALLEL_ARRAYS(171),
  CANNOT_BUILD_INDEX_KEYS(201),
  INCOMPLETE_TRANSACTION_HISTORY(217),
  TRANSACTION_TOO_OLD(225),
  NOT_IMPLEMENTED(238),
  CONVERSION_FAILURE(241),
  NO_SUCH_TRANSACTION(251),
  TRANSACTION_COMMITTED(256),
  INVALID_RESUME_TOKEN(260),
  TOO_MANY_LOGICAL_SESSIONS(261),
  OPERATION_NOT_SUPPORTED_IN_TRANSACTION(263),
  CLIENT_DISCONNECT(279),
  CHANGE_STREAM_FATAL_ERROR(280),
  CHANGE_STREAM_HISTORY_LOST(286),
  NO_QUERY_EXECUTION_PLANS(291),
  QUERY_EXCEEDED_MEMORY_LIMIT_NO_DISK_USE_ALLOWED(292),
  MECHANISM_UNAVAILABLE(334),
  B_S_O_N_OBJECT_TOO_LARGE(10_334),
  DUPLICATE_KEY(11_000),
  OUT_OF_DISK_SPACE(14_031),
  LANGUAGE_NOT_A_STRING(17_261),
  LANGUAGE_UNSUPPORTED(17_262),
  MISPLACED_TEXT_SEARCH(17_313),
  SUBSTRING_STARTS_IN_CHARACTER(28_656),
  SUBSTRING_ENDS_IN_CHARACTER(28_657),
  NEGATIVE_SQUARE_ROOT(28_714),
  NO_TEXT_SCORE(40_218),
  UNKNOWN_STAGE(40_324),
  MISSING_FIELD(40_414),
  UNKNOWN_FIELD(40_415),
  USER_EXISTS(51_003);

  /// MongoDB has no names for the codes from this number upward.
  private static final int NAMELESS = 15_000;

  private final int number;

  Code(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  String codeName() {
    return number >= NAMELESS
        ? "Location" + number
        : Stream.of(name().split("_", -1))
            .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
  }

  /// Returns an exception with this code.
  public CommandException of(String message) {
    return new CommandException(this, message, new BsonDocument());
  }

  /// Throws an exception with this code unless the condition is true.
  public void unless(boolean holds, String message) {
    if (!holds) {
      throw of(message);
    }
  }
}
