package dev.pinfold.agent.verify;

import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Export;
import dev.pinfold.agent.protocol.OtherPinsRequest;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.LogText;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Lists and removes the daemon's pins that have no placement: on an operator's request, and when a
/// verification finds a denied one. Thread-safe.
public final class OtherPins {

  private static final Logger LOG = System.getLogger(OtherPins.class.getName());

  /// The protocol's limits on one check against the denylist, and on a page of the list.
  private static final int BATCH = 1_000;

  private static final int PAGE = 5_000;
  private static final int PAGE_CHARS = 400_000;
  private static final int REASON_CHARS = 200;

  private final AgentOptions options;
  private final KuboClient daemon;
  private final Coordinator coordinator;
  private final Predicate<String> busy;
  private final Runnable onLoss;
  private final BlockingQueue<OtherPinsRequest> requests = new ArrayBlockingQueue<>(1);
  private volatile String accepted = "";

  /// @param busy whether the agent works on a CID
  /// @param onLoss runs if a removed pin may have been reported as a replica
  public OtherPins(
      AgentOptions options,
      KuboClient daemon,
      Coordinator coordinator,
      Predicate<String> busy,
      Runnable onLoss) {
    this.options = options;
    this.daemon = daemon;
    this.coordinator = coordinator;
    this.busy = busy;
    this.onLoss = onLoss;
  }

  /// Queues a request, unless it is known or another one is waiting. The server repeats it.
  public void offer(OtherPinsRequest request) {
    if (!request.id().equals(accepted) && requests.offer(request)) {
      accepted = request.id();
    }
  }

  /// Serves requests until the thread is interrupted.
  ///
  /// @param verify runs a full verification
  public void run(Consumer<Verification.Observer> verify) throws InterruptedException {
    while (true) {
      OtherPinsRequest request = requests.take();
      OtherPinsRequest.Result result = serve(request, verify);
      try {
        coordinator.otherPins(options.peer(), result);
      } catch (ProblemException e) {
        LOG.log(Level.WARNING, "cannot report the daemon's other pins: " + LogText.line(e));
        accepted = "";
      }
    }
  }

  private OtherPinsRequest.Result serve(
      OtherPinsRequest request, Consumer<Verification.Observer> verify) {
    try {
      return request.remove().isEmpty()
          ? list(request, verify)
          : new OtherPinsRequest.Result(
              request.id(), List.of(), false, remove(request.remove()), null);
    } catch (ProblemException e) {
      return new OtherPinsRequest.Result(
          request.id(), List.of(), false, Map.of(), DaemonProblem.text(e));
    }
  }

  private static OtherPinsRequest.Result list(
      OtherPinsRequest request, Consumer<Verification.Observer> verify) {
    TreeMap<String, Boolean> first = new TreeMap<>();
    verify.accept(
        new Verification.Observer() {
          @Override
          public void unplaced(String cid, boolean recursive) {
            if (cid.compareTo(request.after()) > 0) {
              first.put(cid, recursive);
              if (first.size() > PAGE + 1) {
                first.pollLastEntry();
              }
            }
          }

          @Override
          public void finished(boolean complete) {
            if (!complete) {
              throw new ProblemException(
                  Problem.of(
                      Problem.Kind.UNAVAILABLE,
                      ErrorCodes.DAEMON_FAILED,
                      "the daemon's pin list ended with an error; see the agent's log"));
            }
          }
        });
    List<Export.Root> page = new ArrayList<>();
    for (int chars = 0; !first.isEmpty() && page.size() < PAGE && chars < PAGE_CHARS; ) {
      Map.Entry<String, Boolean> pin = first.pollFirstEntry();
      page.add(new Export.Root(pin.getKey(), pin.getValue()));
      chars += pin.getKey().length();
    }
    return new OtherPinsRequest.Result(request.id(), page, !first.isEmpty(), Map.of(), null);
  }

  /// Returns the reason for each pin that stays.
  private Map<String, String> remove(List<String> cids) {
    Map<String, String> kept = new LinkedHashMap<>();
    for (String cid : cids) {
      String reason = remove(cid);
      if (reason != null) {
        kept.put(cid, reason.substring(0, Math.min(REASON_CHARS, reason.length())));
      }
    }
    return kept;
  }

  private @Nullable String remove(String cid) {
    if (!options.mayUnpin()) {
      return "unpinning is disabled on this agent";
    }
    if (busy.test(cid)) {
      return "the agent is working on this CID";
    }
    try {
      if (!daemon.pinRm(cid)) {
        return "the daemon has no pin of this CID";
      }
    } catch (ProblemException e) {
      if (!DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)) {
        throw e;
      }
      return DaemonProblem.text(e);
    }
    // The server may have assigned the CID since its check, and the agent may have adopted the pin.
    if (busy.test(cid)) {
      onLoss.run();
    } else {
      coordinator.drift(options.peer(), List.of(new Drift(cid, false)));
    }
    return null;
  }

  /// Returns an observer for one verification, which removes the denied pins that it finds.
  ///
  /// @param retry receives each denied CID, which the next verification has to look for again.
  ///     The digests of this verification include the pin, and would not reveal its return
  public Verification.Observer denialCheck(Consumer<String> retry) {
    return new DenialCheck(retry);
  }

  private final class DenialCheck implements Verification.Observer {
    private final List<String> unchecked = new ArrayList<>();
    private final List<String> denied = new ArrayList<>();
    private final Consumer<String> retry;

    DenialCheck(Consumer<String> retry) {
      this.retry = retry;
    }

    @Override
    public void unplaced(String cid, boolean recursive) {
      unchecked.add(cid);
      if (unchecked.size() == BATCH) {
        check();
      }
    }

    private void check() {
      try {
        denied.addAll(coordinator.denied(options.peer(), List.copyOf(unchecked), false));
      } catch (ProblemException e) {
        // A server of release 1.0.0 lacks the route.
        if (e.problem().kind() != Problem.Kind.NOT_FOUND) {
          throw e;
        }
      }
      unchecked.clear();
    }

    @Override
    public void finished(boolean complete) {
      if (!unchecked.isEmpty()) {
        check();
      }
      for (String cid : denied) {
        String reason = remove(cid);
        retry.accept(cid);
        LOG.log(
            Level.WARNING,
            reason == null
                ? "removed a pin that is on the denylist: cid=" + cid
                : "cannot remove a pin that is on the denylist: cid=" + cid + ": " + reason);
      }
    }
  }
}
