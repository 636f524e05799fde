package dev.pinfold.fleet;

import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.fleet.world.AgentIo;
import dev.pinfold.http.admin.parts.Denylist;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.rules.Change;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The faulty method bodies of those [Mutant]s that need more than a constant.
public final class RevertedCode {
  private RevertedCode() {}

  public static Cid alias(Cid block) {
    try (Response response =
        AgentIo.send(
            URI.create("http://kubo.invalid"),
            new Request("POST", "/api/v0/repo/verify?drop=true"),
            Deadline.in(Duration.ofMinutes(1)))) {
      response.transferTo(OutputStream.nullOutputStream());
      return block;
    } catch (IOException e) {
      throw new ProblemException(
          DaemonProblem.ofConnection(URI.create("http://kubo.invalid"), e), e);
    }
  }

  public static RequestId id(RequestId successor, Cid root, int payer) {
    return RequestId.of(successor.millis(), RequestId.RETENTION_OWNER, root.hashCode());
  }

  public static boolean printIfDenied(
      Denylist denylist, Pin pin, boolean uploaded, JsonWriter json) {
    boolean listed = !pin.isReleased() && denylist.find(pin.cid()) != null;
    if (listed) {
      json.beginObject().text("cid", pin.cid().toString()).endObject();
    }
    return listed;
  }

  public static Change failOverQuota(
      Pin pin, String peer, Placement own, String error, Instant now, long version) {
    Map<String, Placement> placements = new TreeMap<>(pin.placements());
    placements.replaceAll(
        (_, placement) ->
            placement.status().intent() == PinIntent.HELD
                ? placement.failed(PlacementStatus.FAILED, error, now, null)
                : placement);
    Pin after = pin.with(placements, PinStatus.FAILED, now, version);
    return new Change(
        pin, after, List.of(), List.of(), List.of(), new Outcome.Done(after, null, false));
  }
}
