package dev.pinfold.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Stores storage classes, tiers and running moves as entries of [PinSpec#userAllocations].
///
/// The released records and the CQL schema have no fields for them. Every store, export and backup
/// preserves this list, and earlier releases ignore entries that name no peer.
///
/// ```
/// @class LABEL         in the spec of a request, and so in the spec of the pin that it leads
/// @request ID LABEL    only in the stored spec of a pin: the class of another inline request
/// @tier TIER           like @class
/// @tier-of ID TIER     like @request
/// @leaving PEER        only in the spec of a pin: the source of a directed move
///
/// LABEL = (inherited | named) OWNER ACCOUNT NAME
/// TIER = (inherited | named) OWNER ACCOUNT (hot | warm | cold) REVISION SECONDS
/// ```
public final class PlacementNotes {

  /// The start of the entries that a store adds for itself. Those of a client are dropped.
  public static final String STORE_PREFIX = "@store ";

  private static final String CLASS = "@class ";
  private static final String REQUEST = "@request ";
  private static final String LEAVING = "@leaving ";
  private static final String TIER = "@tier ";
  private static final String TIER_OF = "@tier-of ";
  private static final int ID_CHARS = 36;
  private static final Pattern LABEL =
      Pattern.compile("(inherited|named) (\\d{1,10}) (0|-\\d{1,9}) (.+)", Pattern.DOTALL);
  private static final Pattern TIER_LABEL =
      Pattern.compile(
          "(inherited|named) (\\d{1,10}) (0|-\\d{1,9}) (hot|warm|cold) (\\d{1,9}) (\\d{1,12})");

  private PlacementNotes() {}

  /// Returns the peers that a request prefers.
  public static List<String> preferred(PinSpec spec) {
    List<String> entries = spec.userAllocations();
    return entries.isEmpty() ? entries : entries.stream().filter(entry -> !isNote(entry)).toList();
  }

  /// Returns whether a pin's leading request prefers peers. A rejected request has no such effect.
  public static boolean hasPreference(Pin pin) {
    if (preferred(pin.spec()).isEmpty()) {
      return false;
    }
    RequestId lead = pin.lead();
    return lead == null || !pin.hasRejected(lead);
  }

  private static boolean isNote(String entry) {
    return entry.startsWith(STORE_PREFIX)
        || entry.startsWith(CLASS)
        || entry.startsWith(REQUEST)
        || entry.startsWith(LEAVING)
        || entry.startsWith(TIER)
        || entry.startsWith(TIER_OF);
  }

  /// Returns the class of a request, or null if it has none.
  public static @Nullable ClassLabel label(PinSpec spec) {
    String text = find(spec, CLASS);
    return text == null ? null : decode(text);
  }

  /// Returns the name of a request's class, or an empty string.
  public static String className(PinSpec spec) {
    ClassLabel label = label(spec);
    return label == null ? "" : label.name();
  }

  /// Returns the class that a request names itself, or an empty string.
  public static String namedClass(PinSpec spec) {
    ClassLabel label = label(spec);
    return label == null || label.inherited() ? "" : label.name();
  }

  /// Returns a spec that names a class. A null or empty name leaves the spec unchanged.
  public static PinSpec naming(PinSpec spec, @Nullable String name) {
    return name == null || name.isEmpty() ? spec : withLabel(spec, ClassLabel.named(name));
  }

  /// Returns the tier of a request, or null if it has none.
  public static @Nullable TierLabel tier(PinSpec spec) {
    String text = find(spec, TIER);
    return text == null ? null : decodeTier(text);
  }

  /// Returns the tier that a request names itself, or null.
  public static @Nullable Tier namedTier(PinSpec spec) {
    TierLabel label = tier(spec);
    return label == null || label.inherited() ? null : label.tier();
  }

  /// Returns a spec that names a tier. Null leaves the spec unchanged.
  public static PinSpec namingTier(PinSpec spec, @Nullable Tier tier) {
    return tier == null ? spec : withTier(spec, TierLabel.named(tier));
  }

  /// Returns the spec of a request with another tier.
  public static PinSpec withTier(PinSpec spec, @Nullable TierLabel tier) {
    return withLabels(spec, label(spec), tier);
  }

  /// Returns the spec of a request with another class.
  public static PinSpec withLabel(PinSpec spec, @Nullable ClassLabel label) {
    return withLabels(spec, label, tier(spec));
  }

  /// Returns a spec with these labels and no other notes.
  public static PinSpec withLabels(
      PinSpec spec, @Nullable ClassLabel label, @Nullable TierLabel tier) {
    if (label == null && tier == null) {
      return withEntries(spec, preferred(spec));
    }
    List<String> entries = new ArrayList<>(preferred(spec));
    if (label != null) {
      entries.add(CLASS + encode(label));
    }
    if (tier != null) {
      entries.add(TIER + encode(tier));
    }
    return withEntries(spec, entries);
  }

  /// Returns the spec of a pin's leading request, which lacks the notes of the pin.
  public static PinSpec leadingSpec(Pin pin) {
    return withLabel(pin.spec(), label(pin.spec()));
  }

  /// Returns the spec under which a pin is stored, with the labels of those requests that are
  /// stored in its record.
  public static PinSpec storedSpec(Pin pin, List<RequestRef> inline) {
    List<String> notes = new ArrayList<>(0);
    for (RequestRef ref : inline) {
      ClassLabel label = ref.label();
      TierLabel tier = ref.tier();
      if (label != null && !ref.id().equals(pin.lead())) {
        notes.add(REQUEST + ref.id() + " " + encode(label));
      }
      if (tier != null && !ref.id().equals(pin.lead())) {
        notes.add(TIER_OF + ref.id() + " " + encode(tier));
      }
    }
    if (notes.isEmpty()) {
      return pin.spec();
    }
    // The checksums of CQL rows depend on this order.
    List<String> entries = new ArrayList<>(pin.spec().userAllocations());
    entries.addAll(entries.size() - (leaving(pin) == null ? 0 : 1), notes);
    return withEntries(pin.spec(), entries);
  }

  /// Moves the labels of a decoded pin from its [#storedSpec] to its inline requests.
  public static Pin fromStored(Pin stored) {
    PinSpec spec = stored.spec();
    if (spec.userAllocations().isEmpty()) {
      return stored;
    }
    Map<String, String> notes = new HashMap<>();
    List<String> entries = new ArrayList<>();
    for (String entry : spec.userAllocations()) {
      int end = entry.indexOf(' ') + 1 + ID_CHARS;
      if ((entry.startsWith(REQUEST) || entry.startsWith(TIER_OF)) && entry.length() > end) {
        notes.put(entry.substring(0, end), entry.substring(end + 1));
      } else {
        entries.add(entry);
      }
    }
    List<RequestRef> inline =
        stored.requests().inline().stream()
            .map(ref ->
                ref.id().equals(stored.lead())
                    ? ref.withLabels(label(spec), tier(spec))
                    : ref.withLabels(
                        decode(notes.getOrDefault(REQUEST + ref.id(), "")),
                        decodeTier(notes.getOrDefault(TIER_OF + ref.id(), ""))))
            .toList();
    return stored.withRequests(
        Requests.of(stored.requests().pages(), inline),
        withEntries(spec, entries),
        stored.created());
  }

  /// Returns a pin that another request leads, or whose leading request has new options.
  public static Pin led(Pin pin, Requests requests, PinSpec spec, Instant created) {
    PinSpec own = withLabel(spec, label(spec));
    return withLeaving(pin.withRequests(requests, own, created), leaving(pin));
  }

  /// Returns the peer whose replica is being moved although the peer could keep it, or null.
  public static @Nullable String leaving(Pin pin) {
    return find(pin.spec(), LEAVING);
  }

  /// Replaces the [#leaving] peer; null removes the note.
  public static Pin withLeaving(Pin pin, @Nullable String peer) {
    if (Objects.equals(peer, leaving(pin))) {
      return pin;
    }
    List<String> entries = new ArrayList<>(pin.spec().userAllocations());
    entries.removeIf(entry -> entry.startsWith(LEAVING));
    if (peer != null) {
      entries.add(LEAVING + peer);
    }
    return pin.with(withEntries(pin.spec(), entries));
  }

  private static PinSpec withEntries(PinSpec spec, List<String> entries) {
    return entries.equals(spec.userAllocations())
        ? spec
        : spec.toBuilder().userAllocations(entries).build();
  }

  private static @Nullable String find(PinSpec spec, String prefix) {
    for (String entry : spec.userAllocations()) {
      if (entry.startsWith(prefix)) {
        return entry.substring(prefix.length());
      }
    }
    return null;
  }

  private static String encode(ClassLabel label) {
    String origin = label.inherited() ? "inherited " : "named ";
    return origin + label.owner() + " " + label.account() + " " + label.name();
  }

  private static String encode(TierLabel label) {
    String origin = label.inherited() ? "inherited " : "named ";
    String state =
        label.tier().word() + " " + label.revision() + " " + label.since().getEpochSecond();
    return origin + label.owner() + " " + label.account() + " " + state;
  }

  private static @Nullable TierLabel decodeTier(String text) {
    Matcher fields = TIER_LABEL.matcher(text);
    return fields.matches()
        ? new TierLabel(
            Tier.of(fields.group(4)).orElseThrow(),
            fields.group(1).equals("inherited"),
            (int) Long.parseLong(fields.group(2)),
            Integer.parseInt(fields.group(3)),
            Integer.parseInt(fields.group(5)),
            Instant.ofEpochSecond(Long.parseLong(fields.group(6))))
        : null;
  }

  /// Returns null for other text, which a library user can have stored as a preferred peer.
  private static @Nullable ClassLabel decode(String text) {
    Matcher fields = LABEL.matcher(text);
    return fields.matches()
        ? new ClassLabel(
            fields.group(4),
            fields.group(1).equals("inherited"),
            (int) Long.parseLong(fields.group(2)),
            Integer.parseInt(fields.group(3)))
        : null;
  }
}
