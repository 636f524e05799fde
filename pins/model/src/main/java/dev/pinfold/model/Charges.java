package dev.pinfold.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The rule for the bytes that a pin adds to its owners' quotas and bills.
///
/// For every pin that an earlier release can write, the result equals that release's. Stored
/// counters therefore stay valid, and the commands that upgrade a pin correct them.
public final class Charges {

  private static final Multihash EMPTY_BLOCK =
      Cid.parse("bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku").multihash();

  private Charges() {}

  /// Returns false for empty content, which never gets a size, because 0 means unknown.
  public static boolean isMeasurable(Cid cid) {
    Multihash hash = cid.multihash();
    return !hash.equals(EMPTY_BLOCK) && hash.digestLength() > 0;
  }

  /// Returns the bytes of each owner that has a request or a retention on a pin.
  public static Map<Integer, Long> of(Pin pin) {
    return of(pin, pin.requests());
  }

  /// Returns the bytes of the owners of some requests.
  ///
  /// @param requests all for which those owners [pay][Requests#ofPayer]
  public static Map<Integer, Long> of(Pin pin, List<RequestRef> requests) {
    Map<Integer, Long> charges = new HashMap<>();
    long block = rootBytes(pin);
    for (RequestRef request : requests) {
      long bytes = request.mode() == PinMode.RECURSIVE ? pin.size() : block;
      charges.merge(
          request.id().payer(), request.isActive() && !request.unchecked() ? bytes : 0, Math::max);
    }
    charges.remove(RequestId.RETENTION_OWNER);
    return charges;
  }

  /// Returns the bytes of each [class account][ClassLabel#account] and [tier
  /// account][TierLabel#account].
  ///
  /// A CID counts once per owner, so it is charged to the class of the owner's oldest request that
  /// has one. An owner pays for the hottest tier of its own requests, wherever the requests of
  /// other owners keep the content.
  ///
  /// @param requests as for [#of(Pin, List)]
  public static Map<Integer, Long> ofAccounts(Pin pin, List<RequestRef> requests) {
    Map<Integer, ClassLabel> classes = new HashMap<>();
    Map<Integer, TierLabel> hottest = new HashMap<>();
    for (RequestRef request : accountable(requests)) {
      ClassLabel label = request.label();
      TierLabel tier = request.tier();
      if (label != null && label.account() < 0 && label.owner() == request.id().payer()) {
        classes.putIfAbsent(label.owner(), label);
      }
      if (tier != null && tier.account() < 0 && tier.owner() == request.id().payer()) {
        hottest.merge(tier.owner(), tier, (a, b) -> b.tier().isHotterThan(a.tier()) ? b : a);
      }
    }
    Map<Integer, Long> owners = of(pin, requests);
    Map<Integer, Long> accounts = new HashMap<>();
    classes.keySet().retainAll(owners.keySet());
    classes.forEach(
        (owner, label) -> accounts.put(label.account(), owners.getOrDefault(owner, 0L)));
    hottest.forEach(
        (owner, label) -> accounts.put(label.account(), owners.getOrDefault(owner, 0L)));
    return accounts;
  }

  /// Returns the requests whose labels can select an account. A rejected request still counts as a
  /// pin of its owner, so it keeps its accounts unless that owner also has an active request.
  private static List<RequestRef> accountable(List<RequestRef> requests) {
    Set<Integer> active =
        requests.stream()
            .filter(RequestRef::isActive)
            .map(request -> request.id().payer())
            .collect(Collectors.toSet());
    return requests.stream()
        .filter(request -> request.isActive() || !active.contains(request.id().payer()))
        .toList();
  }

  /// Returns the requests of a pin whose owners may have other charges in another version of it.
  ///
  /// @param other null if the pin did not exist or was removed
  public static List<RequestRef> affected(Pin pin, @Nullable Pin other) {
    if (other == null
        || pin.requests().pages().isEmpty()
        || other.requests().pages().isEmpty()
        || pin.size() != other.size()
        || rootBytes(pin) != rootBytes(other)) {
      return pin.requests();
    }
    return RequestChange.between(pin, other).stream()
        .filter(change ->
            !Objects.equals(withoutStatus(change.before()), withoutStatus(change.after())))
        .map(change -> change.id().payer())
        .distinct()
        .flatMap(payer -> pin.requests().ofPayer(payer).stream())
        .toList();
  }

  private static @Nullable RequestRef withoutStatus(@Nullable RequestRef request) {
    return request == null ? null : request.withStatus(null);
  }

  /// Returns the bytes of one owner.
  public static long of(@Nullable Pin pin, int owner) {
    return pin == null ? 0 : of(pin, pin.requests().ofPayer(owner)).getOrDefault(owner, 0L);
  }

  /// Returns the bytes that a new request of this mode would count, or 0 if they are unknown.
  public static long expected(@Nullable Pin pin, PinMode mode) {
    if (pin == null) {
      return 0;
    }
    if (mode == PinMode.DIRECT && rootSize(pin) >= 0) {
      return rootBytes(pin);
    }
    return mode == pin.mode() || isSingleBlock(pin) ? pin.size() : 0;
  }

  /// Returns whether an owner already requests all that a request of this mode needs. A recursive
  /// request covers its root block only once a quota can no longer fail it.
  public static boolean covers(@Nullable Pin pin, int owner, PinMode mode) {
    return pin != null
        && pin.requests().ofOwner(owner).stream()
            .anyMatch(request ->
                request.isActive()
                    && (request.mode() == mode
                        || (mode == PinMode.DIRECT && isAdmitted(pin, request))));
  }

  private static boolean isAdmitted(Pin pin, RequestRef request) {
    return !request.unchecked() && (pin.size() > 0 || pin.statusOf(request) == PinStatus.PINNED);
  }

  /// Returns whether the CID cannot have links, so that both modes keep the same bytes.
  public static boolean isSingleBlock(Pin pin) {
    return pin.cid().codec() == Cid.RAW;
  }

  /// Returns the recorded size of the root block: 0 if its measurement is pending, and -1 if the
  /// pin needs none.
  public static long rootSize(Pin pin) {
    RequestId internal = blockSize(pin);
    return pin.rootSize() > 0 ? pin.rootSize() : internal == null ? -1 : internal.blockBytes();
  }

  /// Returns the id of the internal request that schedules the measurement of the root block, or
  /// null. Release 1.0.0 also stores the result there.
  public static @Nullable RequestId blockSize(Pin pin) {
    RequestId last = pin.requests().isEmpty() ? null : pin.requests().getLast().id();
    return last != null && last.isBlockSize() ? last : null;
  }

  private static long rootBytes(Pin pin) {
    long recorded = rootSize(pin);
    return recorded < 0 || (pin.size() > 0 && pin.mode() == PinMode.DIRECT) ? pin.size() : recorded;
  }
}
