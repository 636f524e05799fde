package dev.pinfold.node;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Replica;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.replication.Survivor;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the database of a member that is stopped that of a single server.
public final class Secession {

  private static final Logger LOG = LoggerFactory.getLogger(Secession.class);

  private Secession() {}

  /// Does it if the member is the last of its cluster; nothing if the database is no member's.
  ///
  /// @throws ProblemException `database_replicated` if there are others
  static void ofLastMember(NodeConfig config) {
    if (!Replica.isIn(config.databaseDirectory())) {
      return;
    }
    try (Survivor survivor = survivor(config)) {
      Survivor.Findings found = survivor.examine();
      if (!found.others().isEmpty() || !found.damage().isEmpty()) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    "database_replicated",
                    config.data()
                        + " belongs to a cluster: start it with the store \"replicated\". It becomes a single server after `pinfold cluster remove` of all others, or `pinfold cluster recover` if they are gone")
                .with("others", List.copyOf(found.others().keySet())));
      }
      survivor.secede(_ -> {});
      LOG.info("the last member of its cluster goes on as a single server");
    }
  }

  /// Does it although there are other members. As changes may be lost with them, unpins are held
  /// back as after a restore.
  ///
  /// @param consent learns what the member has, and says whether to go on
  /// @return whether it was done
  /// @throws ProblemException `no_member`, `directory_in_use`
  public static boolean ofSurvivor(NodeConfig config, Predicate<Survivor.Findings> consent) {
    try (Survivor survivor = survivor(config)) {
      Survivor.Findings found = survivor.examine();
      if (!consent.test(found)) {
        return false;
      }
      survivor.secede(database -> RestoreMark.set(new DocumentRegistry(database), found.time()));
      return true;
    }
  }

  private static Survivor survivor(NodeConfig config) {
    return new Survivor(config.memberDirectory(), config.databaseDirectory(), config.database());
  }
}
