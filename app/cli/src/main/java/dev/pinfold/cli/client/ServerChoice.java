package dev.pinfold.cli.client;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Chooses one of several servers that the user listed as equivalent.
final class ServerChoice {

  /// How much longer than the chosen server the others may take to report their cluster.
  private static final long GRACE_MILLIS = 500;

  private ServerChoice() {}

  /// Returns the first ready server, or else a reachable one, which can report why none is ready.
  ///
  /// @throws ProblemException `clusters_differ` if two ready servers are in different clusters
  static Access of(List<Access> all) {
    if (all.size() == 1) {
      return all.getFirst();
    }
    Access ready = all.stream().filter(Access::isReady).findFirst().orElse(null);
    if (ready == null) {
      return all.stream().filter(Access::isReachable).findFirst().orElse(all.getLast());
    }
    verifySameCluster(ready, all.subList(all.indexOf(ready) + 1, all.size()));
    return ready;
  }

  private static void verifySameCluster(Access chosen, List<Access> others) {
    List<CompletableFuture<String>> ids =
        others.stream()
            .map(
                other ->
                    CompletableFuture.supplyAsync(
                        () -> other.isReady() ? other.cluster() : "", Thread::startVirtualThread))
            .toList();
    String own = others.isEmpty() ? "" : chosen.cluster();
    ids.forEach(
        id -> {
          var _ = id.completeOnTimeout("", GRACE_MILLIS, TimeUnit.MILLISECONDS);
        });
    for (int i = 0; i < ids.size() && !own.isEmpty(); i++) {
      String id = ids.get(i).join();
      if (!id.isEmpty() && !id.equals(own)) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.CLUSTERS_DIFFER,
                "%s and %s belong to different clusters (%s and %s): list the members of only one"
                    .formatted(chosen.base(), others.get(i).base(), own, id)));
      }
    }
  }
}
