package dev.pinfold.volumes.watch.measure;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the output of `zpool status -vpP`, the only format in OpenZFS 2.0 to 2.2. An unrecognized
/// line is skipped without affecting the rest.
///
/// ```
///   pool: t
///  state: DEGRADED
///   scan: scrub repaired 0B in 00:00:00 with 0 errors on Sat Nov 21 03:48:13 2026
/// config:
///
/// 	NAME        STATE     READ WRITE CKSUM
/// 	t           DEGRADED     0     0     0
/// 	  mirror-0  DEGRADED     0     0     0
/// ```
final class StatusText {

  private static final Pattern KEY = Pattern.compile("^ {0,4}([a-z]+): ?(.*)$");
  private static final Pattern ROW =
      Pattern.compile("^\\t( *)(\\S.*?) +([A-Z]+)(?: +(\\d+) +(\\d+) +(\\d+))?(?: {2,}(.*))?$");
  private static final Pattern BLOCKS =
      Pattern.compile("block size: (\\d+)B configured, (\\d+)B native");

  /// The head of a class of devices: logs, special, dedup, cache, spares.
  private static final Pattern SECTION = Pattern.compile("^\\t([a-z]+)\\s*$");

  private static final Pattern ENDED =
      Pattern.compile("^(?:thorough )?(scrub repaired|resilvered) .* with (\\d+) errors on (.*)$");
  private static final Pattern OTHER =
      Pattern.compile(
          "^(?:thorough )?(scrub|resilver)(?: \\(.*\\))? (in progress|paused|canceled)"
              + " (?:since|on) (.*)$");

  /// A scrub of the blocks that had errors; it says nothing of the others.
  private static final Pattern OF_ERRORS =
      Pattern.compile("^(scrubbed \\d+ error|error scrub) .*$");

  private static final Pattern COUNT = Pattern.compile("^(\\d+) data errors.*");
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE MMM d HH:mm:ss yyyy", Locale.ROOT);

  /// They hold nothing that only they hold, so their errors harm nobody.
  private static final Set<String> UNCOUNTED = Set.of("cache", "spares");

  private static final String NEVER = "none requested";

  private final String command;
  private final ZoneId zone;
  private final List<Row> rows = new ArrayList<>();
  private final List<String> damaged = new ArrayList<>();
  private final List<String> unread = new ArrayList<>();
  private String section = "";
  private String pool = "";
  private String health = "";
  private String messageId = "";
  private String scan = NEVER;
  private @Nullable String errors;

  private record Row(int depth, Vdev vdev) {}

  private StatusText(String command, ZoneId zone) {
    this.command = command;
    this.zone = zone;
  }

  /// @param command that printed it
  /// @param zone in which the tool prints times: that of its host
  static PoolStatus parse(String command, List<String> lines, ZoneId zone) {
    StatusText text = new StatusText(command, zone);
    text.read(lines);
    return text.status();
  }

  private void read(List<String> lines) {
    String key = "";
    for (String line : lines) {
      Matcher matcher = KEY.matcher(line);
      if (matcher.matches()) {
        key = matcher.group(1);
        value(key, matcher.group(2).strip());
      } else if (key.equals("config") && !line.isBlank()) {
        row(line);
      } else if (key.equals("errors") && !line.isBlank()) {
        damaged.add(line.strip());
      } else if (key.equals("scan") && line.contains("is being resilvered")) {
        scan = line.strip();
      }
    }
  }

  private void value(String key, String value) {
    switch (key) {
      case "pool" -> {
        if (!pool.isEmpty()) {
          throw Output.unknown(command, "a second pool: " + value);
        }
        pool = value;
      }
      case "state" -> health = value;
      case "see" -> messageId = value.substring(value.lastIndexOf('/') + 1);
      case "scan" -> scan = value;
      case "scrub" -> scan = scan.equals(NEVER) ? value : scan;
      case "errors" -> errors = value;
      default -> {
        // Sentences for people: status, action, remove, checkpoint.
      }
    }
  }

  private void row(String line) {
    Matcher head = SECTION.matcher(line);
    if (head.matches()) {
      section = head.group(1);
      return;
    }
    if (line.startsWith("\tNAME ") || UNCOUNTED.contains(section)) {
      return;
    }
    Matcher row = ROW.matcher(line);
    if (!row.matches() || row.group(4) == null) {
      unread.add(line.strip());
      return;
    }
    int depth = row.group(1).length();
    if (!rows.isEmpty() && rows.getLast().depth() < depth) {
      Row parent = rows.removeLast();
      rows.add(new Row(parent.depth(), branch(parent.vdev())));
    }
    String remark = row.group(7) == null ? "" : row.group(7);
    Matcher blocks = BLOCKS.matcher(remark);
    boolean other = blocks.find();
    rows.add(
        new Row(
            depth,
            new Vdev(
                row.group(2),
                row.group(3),
                Output.number(command, row.group(4)),
                Output.number(command, row.group(5)),
                Output.number(command, row.group(6)),
                true,
                other ? Output.number(command, blocks.group(1)) : 0,
                other ? Output.number(command, blocks.group(2)) : 0)));
  }

  private static Vdev branch(Vdev vdev) {
    return new Vdev(
        vdev.name(),
        vdev.state(),
        vdev.readErrors(),
        vdev.writeErrors(),
        vdev.checksumErrors(),
        false,
        vdev.blockBytes(),
        vdev.nativeBytes());
  }

  private PoolStatus status() {
    if (pool.isEmpty() || health.isEmpty()) {
      throw Output.unknown(command, "no pool or state");
    }
    if (rows.isEmpty()) {
      unread.add("no devices");
    }
    Scan last = scan();
    return new PoolStatus(
        pool,
        health,
        messageId,
        last,
        rows.stream().map(Row::vdev).toList(),
        dataErrors(),
        damaged,
        unread);
  }

  private long dataErrors() {
    // A suspended pool has no such line, nor one with damaged files that only root may list.
    long known = PoolStatus.damagedAtLeast(damaged, messageId);
    if (errors == null) {
      return known;
    }
    Matcher count = COUNT.matcher(errors);
    if (count.matches()) {
      return Output.number(command, count.group(1));
    }
    if (errors.startsWith("No known data errors")) {
      return 0;
    }
    // Whatever else is said there, there are some.
    return Math.max(1, known);
  }

  private Scan scan() {
    if (scan.equals(NEVER) || OF_ERRORS.matcher(scan).matches()) {
      return Scan.NONE;
    }
    Matcher ended = ENDED.matcher(scan);
    Matcher other = OTHER.matcher(scan);
    Instant at =
        ended.matches()
            ? instant(ended.group(3))
            : other.matches() ? instant(other.group(3)) : null;
    if (at == null) {
      unread.add(scan);
      return Scan.NONE;
    }
    if (ended.matches()) {
      return new Scan(
          ended.group(1).startsWith("scrub") ? Scan.Kind.SCRUB : Scan.Kind.RESILVER,
          Scan.State.FINISHED,
          at,
          Output.number(command, ended.group(2)));
    }
    return new Scan(
        other.group(1).equals("scrub") ? Scan.Kind.SCRUB : Scan.Kind.RESILVER,
        switch (other.group(2)) {
          case "paused" -> Scan.State.PAUSED;
          case "canceled" -> Scan.State.CANCELED;
          default -> Scan.State.RUNNING;
        },
        at,
        0);
  }

  private @Nullable Instant instant(String text) {
    try {
      return LocalDateTime.parse(text.strip().replaceAll(" +", " "), DATE).atZone(zone).toInstant();
    } catch (DateTimeException _) {
      return null;
    }
  }
}
