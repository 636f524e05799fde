package dev.pinfold.cql.pins.lists;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The tables of lists, with their statements.
public enum ListTable {
  /// Requests of an owner, the newest first. Key: owner, kind, value. A short list is one slice.
  REQUESTS(
      0,
      true,
      Slice.WHOLE,
      """
      INSERT INTO requests_by_owner (owner, kind, value, slice, position, id, cid)
      VALUES (?, ?, ?, ?, ?, ?, ?) USING TIMESTAMP ?
      """,
      """
      DELETE FROM requests_by_owner USING TIMESTAMP ?
      WHERE owner = ? AND kind = ? AND value = ? AND slice = ? AND position = ? AND id = ?
      """,
      """
      SELECT position, id, cid FROM requests_by_owner
      WHERE owner = ? AND kind = ? AND value = ? AND slice = ?
      AND (position, id) >= (?, ?) AND (position, id) < (?, ?) LIMIT ?
      """),

  /// Pending work of a peer, ordered by due time. Key: peer, lane. Ids are CIDs.
  PEERS(
      1,
      false,
      18,
      """
      INSERT INTO pins_by_peer (peer, lane, slice, position, cid)
      VALUES (?, ?, ?, ?, ?) USING TIMESTAMP ?
      """,
      """
      DELETE FROM pins_by_peer USING TIMESTAMP ?
      WHERE peer = ? AND lane = ? AND slice = ? AND position = ? AND cid = ?
      """,
      """
      SELECT position, cid AS id, cid FROM pins_by_peer WHERE peer = ? AND lane = ? AND slice = ?
      AND (position, cid) >= (?, ?) AND (position, cid) < (?, ?) LIMIT ?
      """),

  /// Requests ordered by expiry. Key: part.
  DUE(
      2,
      false,
      22,
      """
      INSERT INTO pin_ttl_queue (part, slice, position, id, cid)
      VALUES (?, ?, ?, ?, ?) USING TIMESTAMP ?
      """,
      """
      DELETE FROM pin_ttl_queue USING TIMESTAMP ?
      WHERE part = ? AND slice = ? AND position = ? AND id = ?
      """,
      """
      SELECT position, id, cid FROM pin_ttl_queue WHERE part = ? AND slice = ?
      AND (position, id) >= (?, ?) AND (position, id) < (?, ?) LIMIT ?
      """),

  /// Records with a limited retention, ordered by age. Key: part. Ids begin with the kind.
  FORGET(
      3,
      false,
      22,
      """
      INSERT INTO forget_queue (part, slice, position, kind, id, cid)
      VALUES (?, ?, ?, ?, ?, ?) USING TIMESTAMP ?
      """,
      """
      DELETE FROM forget_queue USING TIMESTAMP ?
      WHERE part = ? AND slice = ? AND position = ? AND kind = ? AND id = ?
      """,
      """
      SELECT position, kind, id, cid FROM forget_queue WHERE part = ? AND slice = ?
      AND (position, kind, id) >= (?, ?, ?) AND (position, kind, id) < (?, ?, ?) LIMIT ?
      """);

  private final int number;
  private final boolean newestFirst;
  private final int shift;
  private final String put;
  private final String delete;
  private final String read;

  ListTable(int number, boolean newestFirst, int shift, String put, String delete, String read) {
    this.number = number;
    this.newestFirst = newestFirst;
    this.shift = shift;
    this.put = put;
    this.delete = delete;
    this.read = read;
  }

  /// Returns the table with a stored number.
  static ListTable of(int number) {
    for (ListTable table : values()) {
      if (table.number == number) {
        return table;
      }
    }
    throw new IllegalArgumentException("unknown list table " + number);
  }

  /// The stored number of the table; never reused.
  int number() {
    return number;
  }

  /// Returns whether lists are read from their ends.
  boolean newestFirst() {
    return newestFirst;
  }

  /// The default width of slices, as an exponent.
  public int shift() {
    return shift;
  }

  /// Returns whether entries can move from one list to another, as when a status changes.
  boolean moves() {
    return this == REQUESTS || this == PEERS;
  }

  /// Returns whether a list's slice directory is partitioned by era. Peer queues are not: they are
  /// read most often and are rarely long, so their few slices share one partition.
  boolean hasEras() {
    return this != PEERS;
  }

  /// Returns whether positions are close to the time of insertion. Requests expire at any time.
  boolean isOfNow() {
    return this != DUE;
  }

  /// Inserts a row: its key, slice, place, CID, and the timestamp.
  String put() {
    return put;
  }

  /// Deletes a row: the timestamp, its key, slice and place.
  String delete() {
    return delete;
  }

  /// Reads rows of a slice: its key, slice, the first place, the end (exclusive), the limit.
  String read() {
    return read;
  }

  /// Returns the values of [#put].
  List<Object> row(Entry entry, Slice slice, long number) {
    List<Object> values = new ArrayList<>(entry.list().parts());
    values.add(slice.number());
    bind(entry.place(), values);
    if (this != PEERS) {
      values.add(ByteBuffer.wrap(entry.cid().bytes()));
    }
    values.add(number);
    return values;
  }

  /// Appends the columns of a place.
  void bind(Place place, List<Object> values) {
    values.add(place.position());
    if (this != FORGET) {
      values.add(place.id());
    } else if (place.id().hasRemaining()) {
      ByteBuffer id = place.id().duplicate();
      byte kind = id.get();
      // Ids are unsigned and the column is signed. Only the bound of a range can exceed it.
      values.add(kind < 0 ? Byte.MAX_VALUE : kind);
      values.add(id.slice());
    } else {
      values.add(Byte.MIN_VALUE);
      values.add(place.id());
    }
  }
}
