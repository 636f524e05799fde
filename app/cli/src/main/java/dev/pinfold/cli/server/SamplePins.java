package dev.pinfold.cli.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.node.Server;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Wish;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The sample pins of the simulated demo. Their content is not available offline, so real daemons
/// could not pin them.
final class SamplePins {

  static final String RESOURCE = "/demo/pins.ndjson";

  private static final int BATCH = 100;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final JsonMapper MAPPER = new JsonMapper();

  private final List<Wish> wishes = new ArrayList<>();

  SamplePins() throws IOException {
    try (InputStream in =
            Objects.requireNonNull(SamplePins.class.getResourceAsStream(RESOURCE), RESOURCE);
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonNode pin = MAPPER.readTree(line);
        Map<String, String> metadata = new LinkedHashMap<>();
        pin.path("meta")
            .properties()
            .forEach(entry -> metadata.put(entry.getKey(), entry.getValue().asText()));
        wishes.add(
            Wish.of(
                Cid.parse(pin.path("cid").asText()),
                new PinSpec.Builder()
                    .name(pin.path("name").asText())
                    .metadata(metadata)
                    .replication(2, DemoCommand.PEERS)
                    .build(),
                true));
      }
    }
  }

  /// Requests the pins and waits until the simulated peers have acknowledged them.
  ///
  /// @return the number of pinned requests
  long load(Server server, Owner owner, Output output, Interruption interruption)
      throws InterruptedException {
    while (server.peers().all().stream().filter(server.peers()::isAlive).count()
        < DemoCommand.PEERS) {
      interruption.await(POLL_INTERVAL);
      interruption.check();
    }
    try (Progress progress = output.progress("pins", wishes.size())) {
      for (int i = 0; i < wishes.size(); i += BATCH) {
        List<Wish> batch = wishes.subList(i, Math.min(wishes.size(), i + BATCH));
        server.service().want(owner, batch).forEach(Outcome::orThrow);
        progress.at(i + batch.size());
      }
    }
    while (true) {
      Map<PinStatus, Long> counts = server.services().store().requestCounts(owner.number());
      long pinned = counts.getOrDefault(PinStatus.PINNED, 0L);
      long all = counts.values().stream().mapToLong(Long::longValue).sum();
      if (pinned == all || interruption.await(POLL_INTERVAL)) {
        return pinned;
      }
    }
  }

  /// Prints a summary, and commands to try.
  void describe(Server server, String token, long pins, Output output) {
    output.line("");
    output.line(
        "The owner \"demo\" has %,d sample pins on %d simulated peers, which store no content."
            .formatted(pins, DemoCommand.PEERS));
    output.line("");
    output.line("Show a pin's status on each peer:");
    output.line("  curl " + server.clusterUri() + "/pins/" + wishes.getFirst().cid());
    output.line("Search by name through the Pinning Service API:");
    output.line(
        "  curl -H 'Authorization: Bearer %s' '%s/pins?match=partial&name=manifest&limit=3'"
            .formatted(token, server.pinningUri()));
    output.line("Add a pin:");
    output.line(
        "  curl -X POST '"
            + server.clusterUri()
            + "/pins/bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi?name=mine'");
  }
}
