-- Version 2 moves the former states of pins out of the table pins. A row of part 2 in that table is now the marker of a change:
-- version -1 means that the change was aborted, and version -2 - W refers to the row of writer W in pin_history. Any other marker
-- contains the former state itself, as in version 1.

-- The state of a pin before a change, with the columns of pins. change: its number. bucket: that number without its lower 20 bits,
-- which is about one second. Rows expire, and are only read by key.
CREATE TABLE IF NOT EXISTS pin_history (
  writer int, bucket bigint, change bigint,
  version bigint, gone boolean, number bigint,
  type tinyint, mode tinyint, name text, rf_min int, rf_max int, shard_size bigint, user_allocations frozen<list<text>>,
  expire_at timestamp, expire_nanos int, metadata frozen<map<text, text>>, pin_update blob, origins frozen<list<text>>,
  max_depth int, reference blob, tags frozen<set<text>>, priority tinyint, created timestamp, created_nanos int,
  owner int, request_id blob, keyed boolean, lead_version bigint,
  requests frozen<list<frozen<request_ref>>>, allocations frozen<list<text>>,
  placements frozen<map<text, frozen<placement>>>, status tinyint, size bigint, updated timestamp,
  op_hash blob, op_at timestamp, checksum int,
  PRIMARY KEY ((writer, bucket), change)
) WITH compaction = {'class': 'TimeWindowCompactionStrategy', 'compaction_window_unit': 'DAYS', 'compaction_window_size': '1'}
  AND default_time_to_live = 864000 AND gc_grace_seconds = 10800;
