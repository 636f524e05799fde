package dev.pinfold.documents.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A parsed RocksDB manifest: the files of each table, and the logs that contain unflushed writes.
/// A manifest is a list of edits (`db/version_edit.cc`), some of which form atomic groups.
///
/// Not safe for use by several threads.
final class Manifest {

  /// Edits with greater tags have a length, so that programs can skip what they do not know.
  private static final long SKIPPED = 1 << 13;

  private final Map<Long, Long> logs = new TreeMap<>();
  private final Set<Long> files = new TreeSet<>();
  private final List<Edit> group = new ArrayList<>();
  private long keptLog;
  private long lastSequence;

  private static final class Edit {
    long family;
    long log = -1;
    long keptLog;
    long lastSequence;
    boolean grouped;
    long behind;
    final List<Long> added = new ArrayList<>();
    final List<Long> removed = new ArrayList<>();
  }

  /// Adds an edit.
  ///
  /// @throws IllegalArgumentException if it is none
  void add(byte[] record, int length) {
    Edit edit = read(new Bytes(record, length));
    if (edit.grouped) {
      group.add(edit);
      if (edit.behind == 0) {
        group.forEach(this::apply);
        group.clear();
      }
    } else {
      apply(edit);
    }
  }

  private void apply(Edit edit) {
    if (edit.log >= 0 || !logs.containsKey(edit.family)) {
      logs.put(edit.family, Math.max(0, edit.log));
    }
    keptLog = Math.max(keptLog, edit.keptLog);
    lastSequence = Math.max(lastSequence, edit.lastSequence);
    edit.removed.forEach(files::remove);
    files.addAll(edit.added);
  }

  private static Edit read(Bytes in) {
    Edit edit = new Edit();
    while (!in.isEmpty()) {
      int tag = (int) in.varint();
      switch (tag) {
        case 2 -> edit.log = in.varint();
        case 4 -> edit.lastSequence = in.varint();
        case 6 -> {
          in.varint();
          edit.removed.add(in.varint());
        }
        case 10 -> edit.keptLog = in.varint();
        case 103 -> addFile(in, edit);
        case 200 -> edit.family = in.varint();
        case 300 -> {
          edit.grouped = true;
          edit.behind = in.varint();
        }
        // Of the next file, the log before, the greatest family.
        case 3, 9, 203 -> in.varint();
        // The order of keys, a family's name.
        case 1, 201 -> in.skipString();
        // Where the next compaction begins.
        case 5 -> {
          in.varint();
          in.skipString();
        }
        default -> {
          if ((tag & SKIPPED) == 0) {
            throw new IllegalArgumentException("unknown edit kind " + tag);
          }
          in.skipString();
        }
      }
    }
    return edit;
  }

  private static void addFile(Bytes in, Edit edit) {
    in.varint();
    edit.added.add(in.varint());
    in.varint();
    in.skipString();
    in.skipString();
    in.varint();
    in.varint();
    for (long field = in.varint(); field != 1; field = in.varint()) {
      if (field == 3) {
        in.varint();
        edit.keptLog = in.fixed(8);
      } else {
        in.skipString();
      }
    }
  }

  /// How many column families there are.
  int families() {
    return logs.size();
  }

  /// The first log that is needed. Earlier ones are obsolete, and may still be there.
  long firstLog() {
    return Math.max(keptLog, logs.values().stream().mapToLong(log -> log).min().orElse(0));
  }

  /// RocksDB's number of the last write that is in a table's file.
  long lastSequence() {
    return lastSequence;
  }

  /// The numbers of the tables' files.
  Set<Long> files() {
    return files;
  }
}
