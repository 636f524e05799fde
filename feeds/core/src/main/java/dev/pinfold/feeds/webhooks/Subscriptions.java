package dev.pinfold.feeds.webhooks;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The stored webhooks, in one record per owner. Thread-safe.
///
/// Every change is also added to a short list of signals, so that each dispatcher polls only one
/// record.
final class Subscriptions {

  private static final String SIGNALS = "signals";
  private static final int SIGNALS_MAX = 256;

  /// @param removed the ids of removed webhooks whose queues are yet to be deleted
  record Owned(List<Webhook> webhooks, List<String> removed) {
    static final Owned NONE = new Owned(List.of(), List.of());
  }

  /// @param count the number of signals so far
  /// @param owners the owners of the most recent signals, oldest first
  record Signals(long count, List<Integer> owners) {}

  private static final RecordTable<Owned> OWNED = RecordTable.of(RecordKind.WEBHOOKS, Owned.class);
  private static final RecordTable<Signals> SIGNAL_LIST =
      RecordTable.of(RecordKind.WEBHOOK_STATE, Signals.class);

  private final Registry registry;

  Subscriptions(Registry registry) {
    this.registry = registry;
  }

  Owned of(int owner) {
    return OWNED.getOrDefault(registry, Integer.toString(owner));
  }

  /// Returns the records of up to `max` owners, by their keys in the registry.
  SortedMap<String, Owned> page(String after, int max) {
    return OWNED.list(registry, after, max);
  }

  void forEach(BiConsumer<Integer, Owned> action) {
    OWNED.forEach(registry, (id, owned) -> action.accept(Integer.valueOf(id), owned));
  }

  Owned update(int owner, UnaryOperator<Owned> change) {
    Owned changed = OWNED.edit(registry, Integer.toString(owner), change);
    signal(owner);
    return changed;
  }

  /// Changes a webhook, if it still exists.
  Owned change(Webhook webhook, UnaryOperator<Webhook> change) {
    return update(
        webhook.owner(),
        old ->
            new Owned(
                old.webhooks().stream()
                    .map(each -> each.id().equals(webhook.id()) ? change.apply(each) : each)
                    .toList(),
                old.removed()));
  }

  void remove(Webhook webhook) {
    update(
        webhook.owner(),
        old ->
            new Owned(
                old.webhooks().stream().filter(each -> !each.id().equals(webhook.id())).toList(),
                Stream.concat(old.removed().stream(), Stream.of(webhook.id()))
                    .distinct()
                    .toList()));
  }

  /// Records that the queue of a removed webhook is deleted.
  void forget(int owner, String id) {
    update(
        owner,
        old ->
            new Owned(
                old.webhooks(), old.removed().stream().filter(each -> !each.equals(id)).toList()));
  }

  /// Notifies the dispatcher that an owner's webhooks or queues have changed.
  void signal(int owner) {
    SIGNAL_LIST.edit(
        registry,
        SIGNALS,
        old ->
            new Signals(
                old.count() + 1,
                Stream.concat(old.owners().stream(), Stream.of(owner))
                    .skip(old.owners().size() < SIGNALS_MAX ? 0 : 1)
                    .toList()));
  }

  Signals signals() {
    return SIGNAL_LIST.getOrDefault(registry, SIGNALS);
  }
}
