package dev.pinfold.node.member;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Replica;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.replication.Survivor;
import java.util.List;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Converts the database of a stopped cluster member into that of a standalone server.
public final class StandaloneConversion {

  private static final Logger LOG = LoggerFactory.getLogger(StandaloneConversion.class);

  private StandaloneConversion() {}

  /// Converts the database if its member is the last of the cluster. Does nothing unless the
  /// configured store is embedded and the database is a replica.
  /// @throws ProblemException `database_replicated` if other members remain
  public static void ofLastMember(NodeConfig config) {
    if (config.store() != StoreKind.EMBEDDED || !Replica.isIn(config.databaseDirectory())) {
      return;
    }
    try (Survivor survivor = survivor(config)) {
      Survivor.Findings found = survivor.examine();
      if (!found.others().isEmpty() || !found.damage().isEmpty()) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.DATABASE_REPLICATED,
                    config.data()
                        + " belongs to a cluster: start it with the store \"replicated\". To"
                        + " convert it to a standalone server, first remove all other members with"
                        + " `pinfold cluster remove`, or run `pinfold cluster recover` if they are"
                        + " lost")
                .with("others", List.copyOf(found.others().keySet())));
      }
      survivor.secede(_ -> {});
      LOG.info("converted the last cluster member to a standalone server");
    }
  }

  /// Converts the database even though other members remain. Their latest changes may be lost, so
  /// unpinning is suspended as after a restore.
  /// @param consent receives [Survivor#history] and the member's state, and decides whether to
  /// proceed
  /// @return whether the database was converted
  /// @throws ProblemException `no_member`, `directory_in_use`
  public static boolean ofSurvivor(
      NodeConfig config, BiPredicate<String, Survivor.Findings> consent) {
    try (Survivor survivor = survivor(config)) {
      Survivor.Findings found = survivor.examine();
      if (!consent.test(survivor.history(), found)) {
        return false;
      }
      survivor.secede(
          database -> {
            DocumentRegistry registry = new DocumentRegistry(database);
            RestoreMark.set(registry, found.time(), new RestoreMark(registry).role());
          });
      return true;
    }
  }

  private static Survivor survivor(NodeConfig config) {
    return new Survivor(config.memberDirectory(), config.databaseDirectory(), config.database());
  }
}
