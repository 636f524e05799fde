package dev.pinfold.pinbackup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reads pin requests from a restored database.
public final class PastRequests {

  private static final int PAGE = 500;

  private final PinStore store;
  private final Owners owners;

  /// @param database the restored database, which the caller closes
  public PastRequests(Database database) {
    this.store =
        new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC());
    this.owners = new Owners(new DocumentRegistry(database), Clock.systemUTC(), new SecureRandom());
  }

  /// All requests of one owner on one CID.
  public record Wanted(String owner, Cid cid, List<PinRequest> requests) {}

  public long pins() {
    return store.pinCount();
  }

  /// Visits the requests of the given owners and all requests on the given CIDs, each once.
  /// @param names owner names and CIDs
  /// @throws ProblemException `not_in_backup`, before any request is visited
  public void forEach(List<String> names, Consumer<Wanted> each) {
    Set<Integer> numbers = new LinkedHashSet<>();
    Set<Pin> pins = new LinkedHashSet<>();
    for (String name : names) {
      Owner owner = owners.find(name);
      if (owner != null) {
        numbers.add(owner.number());
      } else {
        pins.add(pin(name));
      }
    }
    numbers.forEach(number -> ofOwner(number, each));
    for (Pin pin : pins) {
      pin.requests().stream()
          .filter(ref -> !ref.id().isRetention())
          .map(RequestRef::owner)
          .distinct()
          .filter(owner -> !numbers.contains(owner))
          .forEach(owner -> each.accept(wanted(pin, owner)));
    }
  }

  private Pin pin(String name) {
    Problem missing =
        Problem.of(
            Problem.Kind.NOT_FOUND,
            ErrorCodes.NOT_IN_BACKUP,
            "the backup has no owner or pin \"" + name + "\" at that point in time");
    Cid cid;
    try {
      cid = Cid.parse(name);
    } catch (ProblemException e) {
      throw new ProblemException(missing, e);
    }
    Pin pin = store.pin(cid);
    if (pin == null || pin.requests().stream().allMatch(ref -> ref.id().isRetention())) {
      throw new ProblemException(missing);
    }
    return pin;
  }

  private void ofOwner(int owner, Consumer<Wanted> each) {
    String token = null;
    do {
      PinStore.RequestPage page = store.requests(RequestQuery.of(owner), PAGE, token);
      for (PinRequest request : page.requests()) {
        Pin pin = Objects.requireNonNull(store.pin(request.cid()));
        if (ids(pin, owner).findFirst().orElseThrow().equals(request.id())) {
          each.accept(wanted(pin, owner));
        }
      }
      token = page.next();
    } while (token != null);
  }

  private static Stream<RequestId> ids(Pin pin, int owner) {
    return pin.requests().stream().filter(request -> request.owner() == owner).map(RequestRef::id);
  }

  private Wanted wanted(Pin pin, int owner) {
    return new Wanted(
        owners.nameOf(owner),
        pin.cid(),
        ids(pin, owner).map(id -> Objects.requireNonNull(store.request(id))).toList());
  }
}
