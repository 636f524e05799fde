package dev.pinfold.pins.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An owner removal in progress.
///
/// @param to the owner that receives the requests; null if they are deleted
/// @param requests the number of requests when the removal started
public record Departure(String owner, @Nullable String to, Instant begun, long requests) {

  private static final JsonMapper JSON = new JsonMapper();

  byte[] encode() {
    ObjectNode json =
        JSON.createObjectNode().put("begun", begun.toEpochMilli()).put("requests", requests);
    if (to != null) {
      json.put("to", to);
    }
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  static Departure decode(String owner, byte[] record) {
    try {
      JsonNode json = JSON.readTree(record);
      return new Departure(
          owner,
          json.path("to").textValue(),
          Instant.ofEpochMilli(json.path("begun").asLong()),
          json.path("requests").asLong());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
