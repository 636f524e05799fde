package dev.pinfold.bed;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A test event that the guest JVM sends to the reporting JVM, as one line of JSON.
///
/// @param id Jupiter's unique id of the test or container
/// @param parent the id of its container, for [Kind#REGISTERED]
/// @param name its display name, for [Kind#REGISTERED]
/// @param container whether it is a container, for [Kind#REGISTERED]
/// @param text the reason for skipping it
/// @param failure the exception, for [Kind#FAILED] and [Kind#ABORTED]
@JsonInclude(JsonInclude.Include.NON_NULL)
record Event(
    Kind kind,
    String id,
    @Nullable String parent,
    @Nullable String name,
    boolean container,
    @Nullable String text,
    @Nullable Failure failure) {

  enum Kind {
    /// A test that was not known beforehand, such as one invocation with parameters.
    REGISTERED,
    STARTED,
    SKIPPED,
    SUCCESSFUL,
    ABORTED,
    FAILED
  }

  private static final ObjectMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  static Event of(Kind kind, String id) {
    return new Event(kind, id, null, null, false, null, null);
  }

  String toLine() {
    try {
      return JSON.writeValueAsString(this);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  /// The event in the line, unless it is something else that was printed there.
  static Optional<Event> ofLine(String line) {
    if (!line.startsWith("{\"kind\":")) {
      return Optional.empty();
    }
    try {
      return Optional.of(JSON.readValue(line, Event.class));
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }
}
