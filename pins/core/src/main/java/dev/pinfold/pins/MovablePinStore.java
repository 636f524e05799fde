package dev.pinfold.pins;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A pin store that supports online migration. It adds the operations that [dev.pinfold.pins.move]
/// needs.
public interface MovablePinStore extends PinStore {

  /// Installs pins of another store, with their versions and epochs. An image replaces an older
  /// pin; an image without a pin removes one. Idempotent. Later changes of these pins have greater
  /// versions, also across removal and return.
  ///
  /// Each pin changes atomically, as by a command; nothing is checked against the rules.
  ///
  /// @param images at most [#BATCH_MAX], of different CIDs
  /// @throws dev.pinfold.base.ProblemException the first failure; images before it may be installed
  void install(List<PinImage> images);

  /// Images of pins, to be installed in another store, in their order. Pins that changed since they
  /// were read, or are changing, are left out: the feed has their change.
  ///
  /// @param pins as they were read, here or from another store
  /// @param events the most events of each
  List<PinImage> images(List<Pin> pins, int events);

  /// Installs operations that were done in another store. An operation that is known already stays.
  ///
  /// @param operations at most [#BATCH_MAX]
  void installOperations(List<PastOperation> operations);

  /// Operations that were done at `since` or later, in the order of their times.
  ///
  /// @param max how many at most
  /// @param token of the page before; null for the first
  OperationPage operations(Instant since, int max, @Nullable String token);

  /// Waits until the feed has all changes that were acknowledged before this call, by any node.
  ///
  /// @throws dev.pinfold.base.ProblemException `store_moment_unclear` if that takes too long
  void awaitSettled();

  /// Starts a watch, of which a store has one at a time. The caller closes it.
  ///
  /// @return null if this store cannot report its changes
  default @Nullable ChangeWatch watchChanges() {
    return null;
  }

  /// Starts or resumes a bulk load. The caller closes it.
  ///
  /// @return null if this store has no bulk load, or has pins and no unfinished load
  default @Nullable BulkLoad bulkLoad() {
    return null;
  }

  /// Returns requests in the order of `ids`, with null for each missing request.
  default List<@Nullable PinRequest> requests(List<RequestId> ids) {
    List<@Nullable PinRequest> found = new ArrayList<>(ids.size());
    ids.forEach(id -> found.add(request(id)));
    return found;
  }

  /// Returns the id after which a page token of [#requests(RequestQuery, int, String)] resumes, or
  /// null if the token contains no id.
  ///
  /// @throws dev.pinfold.base.ProblemException `invalid_page_token`
  default @Nullable RequestId idIn(String token) {
    return null;
  }
}
