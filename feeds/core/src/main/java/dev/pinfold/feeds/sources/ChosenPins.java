package dev.pinfold.feeds.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.PinEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The pins of selected owners, without other owners' requests and events. Changing the selection
/// changes the history, which triggers a resync that adds and deletes the difference.
public record ChosenPins(PinSource all, OwnerChoice choice) implements Source {
  @Override
  public String history() {
    return all.history() + "-" + UUID.nameUUIDFromBytes(choice.terms().toString().getBytes(UTF_8));
  }

  @Override
  public long last() {
    return all.last();
  }

  @Override
  public long settled() {
    return all.settled();
  }

  @Override
  public Changes changes(long after, int max) {
    return all.changes(after, max);
  }

  @Override
  public List<@Nullable Row> read(List<String> keys) {
    List<@Nullable Row> rows = new ArrayList<>();
    for (Row row : all.read(keys)) {
      rows.add(row == null ? null : chosen(row).orElse(null));
    }
    return rows;
  }

  @Override
  public Page<Row> page(@Nullable String after, int max) {
    Page<Row> page = all.page(after, max);
    return new Page<>(
        page.items().stream().flatMap(row -> chosen(row).stream()).toList(), page.next());
  }

  private Optional<Row> chosen(Row whole) {
    PinRow row = (PinRow) whole;
    IntPredicate has = owner -> choice.has(owner, row.owners().apply(owner));
    List<PinRequest> requests =
        row.requests().stream().filter(request -> has.test(request.owner())).toList();
    List<PinEvent> events =
        row.events().stream()
            .filter(event -> event.owner() == 0 || has.test(event.owner()))
            .toList();
    return requests.isEmpty()
        ? Optional.empty()
        : Optional.of(new PinRow(row.key(), row.pin(), requests, events, row.owners()));
  }

  @Override
  public long count() {
    return all.count();
  }
}
