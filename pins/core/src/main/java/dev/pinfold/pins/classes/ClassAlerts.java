package dev.pinfold.pins.classes;

import dev.pinfold.base.Interval;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.background.CountPolls;
import dev.pinfold.pins.records.RecordCache;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;

/// Finds the peers and storage classes whose configuration prevents a proper placement.
/// Thread-safe.
public final class ClassAlerts {

  public static final String TAG_MISSING = "peer_tag_missing";
  public static final String SHORT_OF_PEERS = "class_short_of_peers";
  public static final String TIER_SHORT_OF_PEERS = "tier_short_of_peers";
  public static final String UNDEFINED = "class_undefined";

  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final int OWNERS_PER_STEP = 64;
  private static final int SKIPPED_COUNTS_MAX = 200;

  /// Every server of a remote store searches, so each waits longer between its passes.
  private static final int POLLS_PER_PASS = 20;

  /// A firing alert, whose subject is a peer id, a class name or a tier.
  public record Alert(String name, String subject, String message) {}

  private final ClassRecords records;
  private final PinStore store;
  private final Supplier<Candidates> candidates;
  private final int defaultMin;
  private final Map<String, UseSearch> searches = new HashMap<>();
  private final Clock clock;
  private final Interval refreshes;
  private volatile List<String> used = List.of();

  public ClassAlerts(
      Registry registry,
      PinStore store,
      Supplier<Candidates> candidates,
      int defaultMin,
      Clock clock) {
    this.refreshes = new Interval(clock, INTERVAL);
    this.records = new ClassRecords(registry);
    this.store = store;
    this.clock = clock;
    this.candidates = candidates;
    this.defaultMin = defaultMin;
  }

  /// Reads the classes that have problems and are in use. There is never more work to do.
  public synchronized boolean step() {
    if (refreshes.take()) {
      Candidates snapshot = candidates.get();
      used =
          records.usedClasses().stream()
              .filter(name -> eligible(snapshot, name) < required(snapshot, name))
              .filter(name -> searches.computeIfAbsent(name, UseSearch::new).step())
              .toList();
    }
    return false;
  }

  private static int eligible(Candidates snapshot, String name) {
    Tier tier = ClassRecords.tierOf(name);
    return tier == null ? snapshot.eligible(name).size() : snapshot.countEligible(tier);
  }

  private int required(Candidates snapshot, String name) {
    StorageClass definition = snapshot.confirmations().topology().classes().get(name);
    return Math.max(
        1,
        definition == null || definition.replicationMin() == 0
            ? defaultMin
            : definition.replicationMin());
  }

  /// Returns the firing alerts, without reading the store.
  public List<Alert> list() {
    Candidates snapshot = candidates.get();
    Topology topology = snapshot.confirmations().topology();
    List<Alert> alerts = new ArrayList<>();
    for (String peer : topology.pool("").members()) {
      Set<String> tags = topology.missingTags(peer);
      if (!tags.isEmpty()) {
        alerts.add(
            new Alert(
                TAG_MISSING,
                peer,
                "the peer is not chosen for pins that are spread by "
                    + String.join(", ", tags)
                    + ", because it lacks that tag; set it with \"pinfold peer tag\""));
      }
    }
    for (String name : used) {
      int min = required(snapshot, name);
      int eligible = eligible(snapshot, name);
      Tier tier = ClassRecords.tierOf(name);
      if (eligible < min && tier != null) {
        alerts.add(
            new Alert(
                TIER_SHORT_OF_PEERS,
                tier.word(),
                "pins of the tier are stored on other peers: it has %d of %d required eligible peers; add a peer or free disk space"
                    .formatted(eligible, min)));
      } else if (eligible < min) {
        alerts.add(
            !topology.pool(name).isDefined()
                ? new Alert(
                    UNDEFINED,
                    name,
                    "the storage class is in use, but the configuration does not declare it; its pins are neither stored nor repaired")
                : new Alert(
                    SHORT_OF_PEERS,
                    name,
                    "new pins of the storage class wait: it has %d of %d required eligible peers"
                        .formatted(eligible, min)));
      }
    }
    return alerts;
  }

  /// Searches the owners for one that uses a class, a page at a time. It stays at the owner that it
  /// has found, so the cost of a step does not grow with the number of owners.
  private final class UseSearch {
    private final String name;
    private final Interval pause =
        new Interval(
            clock, RecordCache.TTL.plus(store.idlePollInterval().multipliedBy(POLLS_PER_PASS)));
    private final CountPolls polls = new CountPolls(store, clock, SKIPPED_COUNTS_MAX);
    private String after = "";
    private boolean found;

    /// Whether this pass reads the owners' usage.
    private boolean counting;

    UseSearch(String name) {
      this.name = name;
    }

    /// Returns whether the class is known to be in use.
    boolean step() {
      if (!pause.isDue()) {
        return found;
      }
      counting = found || (after.isEmpty() ? polls.take() : counting);
      SortedMap<String, ClassRecords.Setting> page = records.page(after, OWNERS_PER_STEP);
      for (Map.Entry<String, ClassRecords.Setting> owner : page.entrySet()) {
        if (isUsedBy(owner.getValue())) {
          pause.restart();
          found = true;
          return true;
        }
        after = owner.getKey();
      }
      found = false;
      if (page.size() < OWNERS_PER_STEP) {
        after = "";
        pause.restart();
      }
      return false;
    }

    private boolean isUsedBy(ClassRecords.Setting setting) {
      Integer account = setting.accounts().get(name);
      return setting.storageClass().equals(name)
          || (counting && account != null && store.usage().of(account).pins() > 0);
    }
  }
}
