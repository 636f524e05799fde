package dev.pinfold.node;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.rules.LoadRules;
import java.time.Clock;
import java.time.Instant;
import java.util.List;

/// Adds the results of a share's commands to a bulk load. Reads go to the store, which stays empty
/// meanwhile. Thread-safe.
final class LoadingPinStore extends ForwardingPinStore {

  private final PinStore empty;
  private final BulkLoad load;
  private final Share share;
  private final LoadRules rules;
  private final Clock clock;

  LoadingPinStore(PinStore empty, BulkLoad load, Share share, LoadRules rules, Clock clock) {
    this.empty = empty;
    this.load = load;
    this.share = share;
    this.rules = rules;
    this.clock = clock;
  }

  @Override
  protected PinStore delegate() {
    return empty;
  }

  @Override
  public List<Outcome> apply(List<Submission> batch) {
    Instant now = Instant.ofEpochMilli(clock.millis());
    return batch.stream().map(submission -> apply(submission, now)).toList();
  }

  private Outcome apply(Submission submission, Instant now) {
    Change change = rules.apply(submission, now, load.version());
    Pin pin = change.after();
    if (pin != null && share.contains(empty.keyOf(pin.cid()))) {
      PinImage image =
          new PinImage(
              pin.cid(),
              pin,
              change.put(),
              submission.audited() ? change.events().reversed() : List.of(),
              pin.version());
      if (LoadRules.replaces(submission)) {
        load.add(image);
      } else {
        load.addIfAbsent(image);
      }
    }
    return change.outcome();
  }

  /// Does nothing: the opener of the store closes it.
  @Override
  public void close() {}
}
