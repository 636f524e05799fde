package dev.pinfold.cql.capacity;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.rules.PinRules;

/// The input of a capacity plan: a store's contents, load and hardware.
///
/// @param pins the number of CIDs
/// @param requestsPerPin the mean number of requests per CID
/// @param busiestPin the most requests on one CID, all created within ten days
/// @param owners the number of owners with requests
/// @param largestOwner the number of requests of the largest owner
/// @param peers the number of IPFS peers
/// @param copies the number of peers per pin
/// @param nameBytes the length of a request's name
/// @param metadataEntries the metadata entries per request
/// @param changesPerSecond the rate of changes, half new requests and half unpins
/// @param expiring the fraction of requests with an expiry time
/// @param operationIds the fraction of changes with an idempotency key
/// @param replication the replication factor per data centre
/// @param dataCentres the number of data centres with replicas
/// @param servers the number of Pinfold servers that write; 0 to calculate it
/// @param node the hardware of one database node
public record Demand(
    double pins,
    double requestsPerPin,
    double busiestPin,
    double owners,
    double largestOwner,
    double peers,
    double copies,
    double nameBytes,
    double metadataEntries,
    double changesPerSecond,
    double expiring,
    double operationIds,
    double replication,
    double dataCentres,
    double servers,
    Node node) {

  /// The hardware of one database node.
  ///
  /// @param disk the disk size in bytes
  /// @param utilisation the fraction of the disk available for data; compaction needs the rest
  /// @param writes the maximum rows per second that it writes as a replica
  /// @param stream the maximum bytes per second that it streams or repairs while serving
  public record Node(double disk, double utilisation, double writes, double stream) {
    public Node {
      Quantity.checked("node-disk", disk, disk, 1e9, 1e15);
      Quantity.checked("utilisation", utilisation, utilisation, 0.05, 0.95);
      Quantity.checked("node-writes", writes, writes, 1, 1e8);
      Quantity.checked("node-stream", stream, stream, 1e5, 1e11);
    }
  }

  /// @throws ProblemException `invalid_quantity`, `contradictory_plan`
  public Demand {
    Quantity.checked("pins", pins, pins, 1, 1e15);
    Quantity.checked("requests-per-pin", requestsPerPin, requestsPerPin, 1, PinRules.REQUESTS_MAX);
    Quantity.checked("busiest-pin", busiestPin, busiestPin, 1, PinRules.REQUESTS_MAX);
    Quantity.checked("owners", owners, owners, 1, 1L << 31);
    Quantity.checked("largest-owner", largestOwner, largestOwner, 1, 1e15);
    Quantity.checked("peers", peers, peers, 1, 1e6);
    Quantity.checked("copies", copies, copies, 1, 1e4);
    Quantity.checked("name-bytes", nameBytes, nameBytes, 0, 1_024);
    Quantity.checked("metadata-entries", metadataEntries, metadataEntries, 0, 1_000);
    Quantity.checked("changes-per-second", changesPerSecond, changesPerSecond, 0, 1e9);
    Quantity.checked("expiring", expiring, expiring, 0, 1);
    Quantity.checked("operation-ids", operationIds, operationIds, 0, 1);
    Quantity.checked("replication", replication, replication, 1, 9);
    Quantity.checked("data-centres", dataCentres, dataCentres, 1, 20);
    Quantity.checked("servers", servers, servers, 0, 1e6);
    notMore("copies", copies, "peers", peers);
    notMore("owners", owners, "requests", pins * requestsPerPin);
    notMore("largest-owner", largestOwner, "requests", pins * requestsPerPin);
    if (largestOwner * owners < pins * requestsPerPin * (1 - 1e-9)) {
      throw contradiction(
          "largest-owner", largestOwner, "requests of an owner", pins * requestsPerPin / owners);
    }
  }

  private static void notMore(String field, double value, String other, double most) {
    if (value > most * (1 + 1e-9)) {
      throw contradiction(field, value, other, most);
    }
  }

  private static ProblemException contradiction(
      String field, double value, String other, double bound) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.CONTRADICTORY_PLAN,
                "Two inputs of the capacity plan contradict each other; change one of them.")
            .with("field", field)
            .with("value", Quantity.count(value))
            .with("other", other)
            .with("bound", Quantity.count(bound)));
  }

  /// All requests.
  public double requests() {
    return pins * requestsPerPin;
  }
}
