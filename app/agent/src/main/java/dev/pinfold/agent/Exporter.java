package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Export;
import dev.pinfold.agent.session.Heartbeats;
import dev.pinfold.agent.verify.Verifier;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboBlocks;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sends the exports that heartbeat responses request to the content backup, one at a time.
/// Thread-safe.
final class Exporter {
  private static final Logger LOG = System.getLogger(Exporter.class.getName());

  /// The time that the server needs to prepare the next export.
  private static final Duration NEXT_EXPORT = Duration.ofSeconds(2);

  private final String peer;
  private final KuboBlocks blocks;
  private final Coordinator coordinator;
  private final Verifier verifier;
  private final Heartbeats heartbeats;
  private final Seldom throttle = new Seldom();
  private Export.Report report = new Export.Report(null, null);
  private @Nullable Thread thread;
  private boolean closed;

  Exporter(
      String peer,
      KuboBlocks blocks,
      Coordinator coordinator,
      Verifier verifier,
      Heartbeats heartbeats) {
    this.peer = peer;
    this.blocks = blocks;
    this.coordinator = coordinator;
    this.verifier = verifier;
    this.heartbeats = heartbeats;
  }

  synchronized Export.Report report() {
    return report;
  }

  /// Starts an export. It cancels the previous one, which the server no longer accepts.
  synchronized void start(Export export) {
    if (!closed && !export.id().equals(report.id())) {
      cancel();
      report = new Export.Report(export.id(), null);
      thread = Thread.ofVirtual().name("pinfold-agent-export").start(() -> run(export));
    }
  }

  private void run(Export export) {
    try (ExportBody body = new ExportBody(blocks, export.pins())) {
      checkRejected(export, coordinator.export(peer, export.id(), body));
    } catch (ProblemException e) {
      failed(export, DaemonProblem.text(e));
    } catch (IOException | RuntimeException e) {
      LOG.log(Level.ERROR, "internal error in an export to the content backup", e);
      failed(export, e.toString());
    }
    try {
      Thread.sleep(NEXT_EXPORT);
      heartbeats.hurry();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// A rejected replica is probably damaged, and a check starts its repair.
  private void checkRejected(Export export, Map<String, String> rejected) {
    for (Export.Root root : export.pins()) {
      String reason = rejected.get(root.cid());
      if (reason != null) {
        warn(
            "rejected", "the content backup rejected a replica: cid=" + root.cid() + ": " + reason);
        verifier.requestChecks(Map.of(root.cid(), root.recursive()));
      }
    }
  }

  private synchronized void failed(Export export, String reason) {
    if (!closed && export.id().equals(report.id())) {
      report = new Export.Report(export.id(), reason);
      warn("failed", "an export to the content backup failed and will be retried: " + reason);
    }
  }

  private void warn(String kind, String line) {
    throttle.say(kind, more -> LOG.log(Level.WARNING, line + more));
  }

  private void cancel() {
    if (thread != null) {
      thread.interrupt();
    }
  }

  synchronized void close() {
    closed = true;
    cancel();
  }
}
