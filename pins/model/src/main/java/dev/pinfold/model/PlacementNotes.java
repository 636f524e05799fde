package dev.pinfold.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Stores storage classes and running moves as reserved entries of [PinSpec#userAllocations].
///
/// The released records and the CQL schema have no fields for them. Every store, export and backup
/// preserves this list, and earlier releases ignore entries that name no peer.
///
/// ```
/// @class LABEL         in the spec of a request, and so in the spec of the pin that it leads
/// @request ID LABEL    only in the spec of a pin: the class of one of its other requests
/// @leaving PEER        only in the spec of a pin: the source of a directed move
///
/// LABEL = (inherited | named) OWNER ACCOUNT NAME
/// ```
public final class PlacementNotes {

  private static final String CLASS = "@class ";
  private static final String REQUEST = "@request ";
  private static final String LEAVING = "@leaving ";
  private static final int ID_CHARS = 36;
  private static final Pattern LABEL =
      Pattern.compile("(inherited|named) (\\d{1,10}) (0|-\\d{1,9}) (.+)", Pattern.DOTALL);

  private PlacementNotes() {}

  /// Returns the peers that a request prefers.
  public static List<String> preferred(PinSpec spec) {
    List<String> entries = spec.userAllocations();
    return entries.isEmpty() ? entries : entries.stream().filter(entry -> !isNote(entry)).toList();
  }

  private static boolean isNote(String entry) {
    return entry.startsWith(CLASS) || entry.startsWith(REQUEST) || entry.startsWith(LEAVING);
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

  /// Returns a spec with this label and no other notes.
  public static PinSpec withLabel(PinSpec spec, @Nullable ClassLabel label) {
    if (label == null) {
      return withEntries(spec, preferred(spec));
    }
    List<String> entries = new ArrayList<>(preferred(spec));
    entries.add(CLASS + encode(label));
    return withEntries(spec, entries);
  }

  /// Returns the spec of a pin's leading request, which lacks the notes of the pin.
  public static PinSpec leadingSpec(Pin pin) {
    return withLabel(pin.spec(), label(pin.spec()));
  }

  /// Returns the labels of those requests of a pin that have a class.
  public static Map<RequestId, ClassLabel> labels(Pin pin) {
    RequestId lead = pin.lead();
    if (lead == null || pin.spec().userAllocations().isEmpty()) {
      return Map.of();
    }
    Map<RequestId, ClassLabel> labels = new HashMap<>();
    int end = REQUEST.length() + ID_CHARS;
    for (String entry : pin.spec().userAllocations()) {
      if (entry.startsWith(REQUEST) && entry.length() > end) {
        RequestId.parse(entry.substring(REQUEST.length(), end))
            .ifPresent(id -> labels.compute(id, (_, _) -> decode(entry.substring(end + 1))));
      }
    }
    labels.compute(lead, (_, _) -> label(pin.spec()));
    return labels;
  }

  /// Carries the notes of a pin over a change of its requests.
  ///
  /// @param changed the request that was added, changed or removed
  /// @param label the new label of that request, or null
  public static Pin carry(Pin before, Pin after, RequestId changed, @Nullable ClassLabel label) {
    if (label == null && before.spec().userAllocations().isEmpty()) {
      return after;
    }
    Map<RequestId, ClassLabel> labels = labels(before);
    List<String> entries = new ArrayList<>(leadingSpec(after).userAllocations());
    for (RequestRef ref : after.requests()) {
      ClassLabel own = ref.id().equals(changed) ? label : labels.get(ref.id());
      if (own != null && !ref.id().equals(after.lead())) {
        entries.add(REQUEST + ref.id() + " " + encode(own));
      }
    }
    return withLeaving(after.with(withEntries(after.spec(), entries)), leaving(before));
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
