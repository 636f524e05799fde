package dev.pinfold.model;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    Map<Integer, Long> charges = new HashMap<>();
    long block = rootBytes(pin);
    for (RequestRef request : pin.requests()) {
      long bytes = request.mode() == PinMode.RECURSIVE ? pin.size() : block;
      charges.merge(request.id().payer(), request.isActive() ? bytes : 0, Math::max);
    }
    charges.remove(RequestId.RETENTION_OWNER);
    return charges;
  }

  /// Returns the bytes of each [account][ClassLabel#account] on a pin. A CID counts once per owner,
  /// so it is charged to the class of the owner's oldest request that has one.
  public static Map<Integer, Long> ofAccounts(Pin pin) {
    Map<RequestId, ClassLabel> labels = PlacementNotes.labels(pin);
    if (labels.isEmpty()) {
      return Map.of();
    }
    Map<Integer, Long> owners = of(pin);
    Map<Integer, Long> accounts = new HashMap<>();
    for (RequestRef request : accountable(pin)) {
      ClassLabel label = labels.get(request.id());
      if (label != null
          && label.account() < 0
          && label.owner() == request.id().payer()
          && owners.containsKey(label.owner())) {
        accounts.put(label.account(), owners.remove(label.owner()));
      }
    }
    return Collections.unmodifiableMap(accounts);
  }

  /// Returns the bytes of each [tier account][TierLabel#account] on a pin. An owner pays for the
  /// hottest of its own requests, wherever the requests of other owners keep the content.
  public static Map<Integer, Long> ofTiers(Pin pin) {
    Map<RequestId, TierLabel> labels = PlacementNotes.tiers(pin);
    if (labels.isEmpty()) {
      return Map.of();
    }
    Map<Integer, TierLabel> hottest = new HashMap<>();
    for (RequestRef request : accountable(pin)) {
      TierLabel label = labels.get(request.id());
      if (label != null && label.account() < 0 && label.owner() == request.id().payer()) {
        hottest.merge(label.owner(), label, (a, b) -> b.tier().isHotterThan(a.tier()) ? b : a);
      }
    }
    Map<Integer, Long> owners = of(pin);
    Map<Integer, Long> accounts = new HashMap<>();
    hottest.forEach(
        (owner, label) -> accounts.put(label.account(), owners.getOrDefault(owner, 0L)));
    return Collections.unmodifiableMap(accounts);
  }

  /// Returns the requests whose labels can select an account. A rejected request still counts as a
  /// pin of its owner, so it keeps its accounts unless that owner also has an active request.
  private static List<RequestRef> accountable(Pin pin) {
    Set<Integer> active =
        pin.requests().stream()
            .filter(RequestRef::isActive)
            .map(request -> request.id().payer())
            .collect(Collectors.toSet());
    return pin.requests().stream()
        .filter(request -> request.isActive() || !active.contains(request.id().payer()))
        .toList();
  }

  /// Returns the bytes of one owner.
  public static long of(@Nullable Pin pin, int owner) {
    return pin == null ? 0 : of(pin).getOrDefault(owner, 0L);
  }

  /// Returns the bytes that a new request of this mode would count, or 0 if they are unknown.
  public static long expected(@Nullable Pin pin, PinMode mode) {
    if (pin == null) {
      return 0;
    }
    if (mode == PinMode.DIRECT && blockSize(pin) != null) {
      return rootBytes(pin);
    }
    return mode == pin.mode() || isSingleBlock(pin) ? pin.size() : 0;
  }

  /// Returns whether an owner already requests all that a request of this mode needs.
  public static boolean covers(@Nullable Pin pin, int owner, PinMode mode) {
    return pin != null
        && pin.requests().stream()
            .anyMatch(request ->
                request.isActive()
                    && request.owner() == owner
                    && (request.mode() == mode || mode == PinMode.DIRECT));
  }

  /// Returns whether the CID cannot have links, so that both modes keep the same bytes.
  public static boolean isSingleBlock(Pin pin) {
    return pin.cid().codec() == Cid.RAW;
  }

  /// Returns the id that records the size of the root block, or null if the pin has none.
  public static @Nullable RequestId blockSize(Pin pin) {
    RequestId last = pin.requests().isEmpty() ? null : pin.requests().getLast().id();
    return last != null && last.isBlockSize() ? last : null;
  }

  private static long rootBytes(Pin pin) {
    RequestId recorded = blockSize(pin);
    return recorded == null || (pin.size() > 0 && pin.mode() == PinMode.DIRECT)
        ? pin.size()
        : recorded.blockBytes();
  }
}
