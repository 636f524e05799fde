package dev.pinfold.content.kubo;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Rfc3339;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Resolves IPNS and DNSLink names one step at a time. No call takes the daemon's pin lock, and
/// the daemon cancels each call at its timeout. Thread-safe.
public final class KuboNames {

  /// The limit of the IPNS specification.
  private static final int RECORD_BYTES_MAX = 10 << 10;

  /// A verified IPNS record.
  ///
  /// @param sequence an unsigned number
  public record IpnsRecord(String value, long sequence, Instant validity) {}

  private final KuboRpc rpc;

  KuboNames(KuboRpc rpc) {
    this.rpc = rpc;
  }

  /// Fetches the record of an IPNS name from the routing system, which may return an outdated one.
  /// `name/resolve` would hide the sequence number.
  public IpnsRecord record(String name, Duration timeout) {
    Deadline deadline = Deadline.in(timeout);
    List<JsonNode> lines = new ArrayList<>();
    try {
      byte[] record = rpc.bytes(call("name/get", name, timeout), deadline, RECORD_BYTES_MAX);
      rpc.lines(
          RpcCall.once("name/inspect").with("verify", name).with("dump", "false"),
          form(record),
          deadline,
          lines::add);
    } catch (ProblemException e) {
      throw classified(e);
    }
    if (lines.isEmpty()) {
      throw unresolved("name/inspect returned nothing");
    }
    JsonNode validation = lines.getFirst().path("Validation");
    JsonNode entry = lines.getFirst().path("Entry");
    if (!validation.path("Valid").asBoolean() || !entry.path("Sequence").isIntegralNumber()) {
      throw unresolved("invalid IPNS record: " + validation.path("Reason").asText());
    }
    return new IpnsRecord(
        entry.path("Value").asText(),
        entry.path("Sequence").bigIntegerValue().longValue(),
        Rfc3339.parse(entry.path("Validity").asText()));
  }

  /// The boundary is the hash of the record, which therefore cannot contain it.
  private static KuboRpc.Upload form(byte[] record) {
    String boundary = HexFormat.of().formatHex(Sha256.of(record));
    String head = "--" + boundary + "\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\n";
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.writeBytes(head.getBytes(StandardCharsets.US_ASCII));
    body.writeBytes(record);
    body.writeBytes(("\r\n--" + boundary + "--\r\n").getBytes(StandardCharsets.US_ASCII));
    return new KuboRpc.Upload(
        "multipart/form-data; boundary=" + boundary, new ByteArrayInputStream(body.toByteArray()));
  }

  /// Returns the value of a domain's DNSLink record. The daemon's DNS cache still applies.
  public String dnsLink(String domain, Duration timeout) {
    return path(
        call("name/resolve", "/ipns/" + domain, timeout)
            .with("recursive", "false")
            .with("nocache", "true"),
        timeout);
  }

  /// Returns the CID at the end of an `/ipfs/` path. Fetches only the directories on the way.
  public Cid content(String path, Duration timeout) {
    String resolved = path(call("resolve", path, timeout), timeout);
    // The segments are "", the namespace, and the CID.
    String[] segments = resolved.split("/", -1);
    if (segments.length < 3) {
      throw unresolved("the path does not lead to a CID");
    }
    return Cid.parse(segments[2]);
  }

  private String path(RpcCall call, Duration timeout) {
    try {
      return rpc.object(call, Deadline.in(timeout)).path("Path").asText();
    } catch (ProblemException e) {
      throw classified(e);
    }
  }

  private static RpcCall call(String command, String argument, Duration timeout) {
    return RpcCall.of(command).arg(argument).with("timeout", timeout.toMillis() + "ms");
  }

  private static ProblemException classified(ProblemException failure) {
    if (DaemonProblem.is(failure, ErrorCodes.DAEMON_LACKS_COMMAND)) {
      return new ProblemException(
          Problem.of(
              Kind.INVALID,
              ErrorCodes.DAEMON_LACKS_COMMAND,
              "Tracking an IPNS name needs the commands name/get and name/inspect of Kubo 0.40 or"
                  + " newer."),
          failure);
    }
    return DaemonProblem.is(failure, ErrorCodes.DAEMON_FAILED)
        ? unresolved(DaemonProblem.text(failure))
        : failure;
  }

  private static ProblemException unresolved(String said) {
    return new ProblemException(
        Problem.of(Kind.NOT_FOUND, ErrorCodes.NAME_UNRESOLVED, "The name could not be resolved.")
            .with("said", said));
  }
}
