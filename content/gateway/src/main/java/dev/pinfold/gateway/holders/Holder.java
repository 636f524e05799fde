package dev.pinfold.gateway.holders;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.LogText;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.HttpEndpoint;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.content.kubo.ProbeBlock;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.hosts.HolderStatus;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The gateway of one peer's daemon, at an address to which this server may connect.
///
/// Thread-safe.
public final class Holder {
  /// The `Via` header of every request to a holder. Pinfold's gateway rejects a request that has
  /// it, so a storage host cannot create a loop by reporting that gateway's address.
  public static final String VIA = "1.1 pinfold-gateway";

  static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration PROBE_RETRY = Duration.ofMillis(250);
  private static final Duration PENALTY = Duration.ofSeconds(10);
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration SUSPECT_LOOKUP_TIMEOUT = Duration.ofMillis(500);
  private static final int LOOKUPS_MAX = 32;

  private final String peer;
  private final URI url;
  private final ProbeBlock block;
  private final HttpEndpoint endpoint;
  private final Semaphore lookups = new Semaphore(LOOKUPS_MAX);
  private final Backoff retries = new Backoff(PROBE_RETRY, PROBE_INTERVAL);
  private final CountDownLatch probed = new CountDownLatch(1);

  private volatile Deadline nextProbe = Deadline.in(Duration.ZERO);
  private volatile Deadline penaltyEnd = Deadline.in(Duration.ZERO);
  private volatile boolean verified;
  private volatile boolean noFetch;
  private volatile Confirmations confirmations;
  private volatile String probeFailure = "";

  Holder(String peer, URI url, ProbeBlock block, Confirmations confirmations) {
    this.confirmations = confirmations;
    this.peer = peer;
    this.url = url;
    this.block = block;
    this.endpoint = new HttpEndpoint(url, PROBE_TIMEOUT, null);
  }

  public String peer() {
    return peer;
  }

  /// Returns the `http` or `https` URL of the gateway, which has no path.
  public URI url() {
    return url;
  }

  /// Returns whether the agent reports that `Gateway.NoFetch` is set.
  public boolean noFetch() {
    return noFetch;
  }

  /// Returns whether the daemon has the whole DAG of a pin. After an outage that is unknown until
  /// the agent has confirmed its replicas.
  public boolean hasWhole(Pin pin) {
    Placement placement = pin.placements().get(peer);
    Confirmations current = confirmations;
    // All peers seem to be down while no leader stores their heartbeats.
    return placement != null
        && placement.status() == PlacementStatus.PINNED
        && pin.mode() == PinMode.RECURSIVE
        && (current.counted().contains(peer) || !current.isLive(peer));
  }

  /// Reports a broken connection or a timeout. The holder is tried last for some seconds.
  public void failed() {
    penaltyEnd = Deadline.in(PENALTY);
  }

  void update(boolean reportedNoFetch, Confirmations current) {
    noFetch = reportedNoFetch;
    confirmations = current;
  }

  boolean isSame(URI otherUrl, ProbeBlock otherBlock) {
    return url.equals(otherUrl) && block.equals(otherBlock);
  }

  /// Returns whether the address has returned the probe block, and no other service has responded
  /// there since. An outage does not change this, so a restarted daemon is usable immediately.
  boolean isVerified() {
    return verified;
  }

  boolean isSuspect() {
    return !probeFailure.isEmpty() || !penaltyEnd.passed();
  }

  HolderStatus status(boolean approved) {
    boolean first = probed.getCount() > 0;
    String failure = probeFailure;
    HolderStatus.State state =
        failure.isEmpty() ? HolderStatus.State.READY : HolderStatus.State.FAILING;
    return new HolderStatus(
        peer,
        first ? HolderStatus.State.PROBING : state,
        url.toString(),
        approved,
        noFetch,
        failure);
  }

  void awaitFirstProbe(Deadline deadline) throws InterruptedException {
    boolean _ = probed.await(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
  }

  /// Starts a probe on its own thread if one is due. Only one thread may call this at a time.
  void probeIfDue() {
    if (nextProbe.passed()) {
      nextProbe = Deadline.NONE;
      Thread.ofVirtual().name("gateway-probe").start(this::probe);
    }
  }

  private void probe() {
    String failure = "the probe failed with an internal error";
    try (Response response =
        endpoint.send(
            request("GET", block.cid()).with("Connection", "close"), Deadline.in(PROBE_TIMEOUT))) {
      failure = judge(response);
    } catch (IOException e) {
      failure = "the probe failed: " + LogText.line(e);
    } finally {
      probeFailure = failure;
      if (failure.isEmpty()) {
        retries.reset();
      }
      nextProbe = Deadline.in(failure.isEmpty() ? PROBE_INTERVAL : retries.next());
      probed.countDown();
    }
  }

  /// Returns why a probe has failed, or an empty string.
  private String judge(Response response) throws IOException {
    int status = response.status();
    if (status == 412) {
      // A garbage collection removes the block until the agent stores it again.
      return verified
          ? ""
          : "the gateway lacks the probe block, so it belongs to another daemon or the agent is stopped";
    }
    if (status != 429 && status < 500) {
      byte[] expected = block.bytes();
      verified = status == 200 && Arrays.equals(expected, response.readNBytes(expected.length + 1));
      if (verified) {
        return "";
      }
    }
    return "the probe returned HTTP " + status + " without the probe block";
  }

  /// Returns whether the daemon confirms in time that it stores a block.
  boolean has(Cid cid) throws InterruptedException {
    Deadline deadline = Deadline.in(isSuspect() ? SUSPECT_LOOKUP_TIMEOUT : LOOKUP_TIMEOUT);
    if (!lookups.tryAcquire(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
      return false;
    }
    try (Response response = endpoint.send(request("HEAD", cid), deadline)) {
      return response.status() == 200;
    } catch (IOException _) {
      // The probes report the reason.
      failed();
      return false;
    } finally {
      lookups.release();
    }
  }

  /// With `only-if-cached`, Kubo does not fetch a missing block, even if `NoFetch` is off.
  private static Request request(String method, Cid cid) {
    return new Request(method, "/ipfs/" + Cid.v1(Cid.RAW, cid.multihash()) + "?format=raw")
        .with("Cache-Control", "only-if-cached")
        .with("Via", VIA)
        .retried(true);
  }

  void close() {
    endpoint.close();
  }

  @Override
  public String toString() {
    return peer + " at " + url;
  }
}
