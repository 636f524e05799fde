package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.Acknowledgement.State;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.Outbox;
import dev.pinfold.content.blocks.BlockChecker;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Cid;
import java.util.List;

/// Pins the root block of a recursive item directly, so that direct requests for the CID do not
/// depend on the rest of the DAG.
record RootPinner(KuboClient daemon, Outbox outbox) {

  /// Pins and reports the root if the item asks for that, and the daemon has the block intact.
  void pinIfLocal(Run run) {
    WorkItem item = run.item;
    String cid = item.cid();
    if (!item.rootFirst()
        || run.rootBytes() > 0
        || BlockChecker.check(daemon.blocks(), Cid.parse(cid)) != null) {
      return;
    }
    if (!daemon.holds(cid, false)) {
      daemon.pinLocal(List.of(cid), false, daemon.timeouts().pinStall());
    }
    run.task.root = new Task.Root(item.epoch(), daemon.pinSize(cid, false));
    outbox.add(Acknowledgement.of(item, State.PINNING, run.describe()).withRoot(run.rootBytes()));
  }
}
