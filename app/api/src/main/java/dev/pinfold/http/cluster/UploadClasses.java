package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.classes.OwnerClasses;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peers;
import java.util.List;
import java.util.function.Supplier;

/// Keeps the uploads of a storage class off a receiving daemon that is outside that class.
/// Thread-safe.
///
/// @param localPeers supplies the peers whose daemon receives uploads
record UploadClasses(OwnerClasses classes, Peers peers, Supplier<List<String>> localPeers) {

  /// Checks the class that an upload names, or else its owner's class.
  ///
  /// @throws ProblemException `upload_outside_class`
  void check(Owner owner, String named) {
    String name = named.isEmpty() ? classes.of(owner.number()).storageClass() : named;
    if (!name.isEmpty() && isOutside(name)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.UPLOAD_OUTSIDE_CLASS,
                  "This server receives uploads on an IPFS daemon outside the storage class. Add the"
                      + " content to your own IPFS node and pin its CID, or upload it to a server"
                      + " whose ipfs.add-api is the daemon of a peer in the class.")
              .with("class", name));
    }
  }

  /// Returns whether an existing request of the owner may have a class that [#check] rejects.
  boolean mayReject(Owner owner) {
    return classes.everUsed(owner.number()).stream().anyMatch(this::isOutside);
  }

  /// A daemon without an agent has no tags. Any host can claim the daemon's ID, so all peers with
  /// that ID must be in the class.
  private boolean isOutside(String name) {
    Topology topology = peers.topology();
    StorageClass definition = topology.classes().get(name);
    if (definition != null && definition.tags().isEmpty()) {
      return false;
    }
    List<String> local = localPeers.get().stream().filter(topology.nodes()::containsKey).toList();
    return local.isEmpty() || !local.stream().allMatch(topology.pool(name)::contains);
  }
}
