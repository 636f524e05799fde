package dev.pinfold.http.pinning;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.Cid;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the request IDs of IPFS Cluster, which are CIDs, address imported pins.
class ClusterIdsTest {

  @Test
  void aCidReadsReplacesAndRemovesTheOwnersImportedRequest(@TempDir Path directory) {
    try (TestPinning api = new TestPinning(directory)) {
      Cid removed = TestPinning.cid("removed");
      Cid replaced = TestPinning.cid("replaced");
      api.restore(Instant.EPOCH, List.of(removed, replaced));
      String path = "/pins/" + removed;
      String own = api.get(path).expect(200).text("requestid");
      api.get("/pins/" + own).expect(200);
      api.handle(TestPinning.request("bob", "DELETE", path).finish()).expect(404);
      api.delete(path).expect(202);
      api.get(path).expect(404);

      String body = "{\"cid\":\"" + TestPinning.cid("new") + "\"}";
      String id = api.post("/pins/" + replaced, body, "key").expect(202).text("requestid");
      assertEquals(id, api.post("/pins/" + replaced, body, "key").expect(202).text("requestid"));
      api.post("/pins/" + replaced, body).expect(404);
      api.get("/pins/" + replaced).expect(404);
      api.get("/pins/" + id).expect(200);
    }
  }
}
