-- Version 1. Statements end with a semicolon at the end of a line. Purposes of the tables: docs/adr/0004-pins-on-cql.md.
-- Rows expire only where noted; the writing statement sets their TTL.
-- Compression is left out: both engines have LZ4 by default, and name the option differently. Tombstones of secondary data are
-- kept for three hours: the length of the hint window. ScyllaDB needs an additional option: see SchemaVersion.

CREATE TYPE IF NOT EXISTS placement (
  status tinyint, epoch bigint, attempts int, error text, assigned bigint, observed bigint, due bigint
);

CREATE TYPE IF NOT EXISTS request_ref (
  id blob, keyed boolean, mode tinyint, rf_min int, rf_max int
);

-- Primary data. part 0: the pin (key empty); 1: a request that does not lead (key: its id, 16 bytes); 2: the former state before
-- a change (key: the change's number, 8 bytes; expires); 3 and 4: the outcome of an operation, the pin and the request (key:
-- owner, 4 bytes, and the id in UTF-8). Written by conditional batches only.
CREATE TABLE IF NOT EXISTS pins (
  slot int, cid blob, part tinyint, key blob,
  version bigint, gone boolean, number bigint,
  type tinyint, mode tinyint, name text, rf_min int, rf_max int, shard_size bigint, user_allocations frozen<list<text>>,
  expire_at timestamp, expire_nanos int, metadata frozen<map<text, text>>, pin_update blob, origins frozen<list<text>>,
  max_depth int, reference blob, tags frozen<set<text>>, priority tinyint, created timestamp, created_nanos int,
  owner int, request_id blob, keyed boolean, lead_version bigint,
  requests frozen<list<frozen<request_ref>>>, allocations frozen<list<text>>,
  placements frozen<map<text, frozen<placement>>>, status tinyint, size bigint, updated timestamp,
  op_hash blob, op_at timestamp, checksum int,
  PRIMARY KEY ((slot), cid, part, key)
) WITH compaction = {'class': 'LeveledCompactionStrategy', 'sstable_size_in_mb': '160', 'tombstone_threshold': '0.2'}
  AND gc_grace_seconds = 864000 AND bloom_filter_fp_chance = 0.01;

-- kind 0: all; 1: by status (value: 1 byte); 2: by name in lower case (value: its SHA-256, 16 bytes); 3: by an entry of the
-- metadata (value: SHA-256 of the key's length in 4 bytes, key and value, 16 bytes); 4: by tag (value: its SHA-256, 16 bytes);
-- 5: by priority, other than the normal one (value: 1 byte). Older keyspaces may lack entries of 4 and 5. position: milliseconds
-- of the request's id.
-- slice, here and below: the upper 58 bits are its first position, the lower 6 bits the exponent of its width; 0: all positions.
CREATE TABLE IF NOT EXISTS requests_by_owner (
  owner int, kind tinyint, value blob, slice bigint, position bigint, id blob, cid blob,
  PRIMARY KEY ((owner, kind, value, slice), position, id)
) WITH CLUSTERING ORDER BY (position DESC, id DESC)
  AND compaction = {'class': 'LeveledCompactionStrategy', 'sstable_size_in_mb': '160'} AND gc_grace_seconds = 10800;

-- Pending work of a peer. position: milliseconds of its due time, or of its last observation if it is given up.
CREATE TABLE IF NOT EXISTS pins_by_peer (
  peer text, lane tinyint, slice bigint, position bigint, cid blob,
  PRIMARY KEY ((peer, lane, slice), position, cid)
) WITH compaction = {'class': 'LeveledCompactionStrategy', 'sstable_size_in_mb': '160'} AND gc_grace_seconds = 10800;

-- Requests by expiry. position: milliseconds.
CREATE TABLE IF NOT EXISTS pin_ttl_queue (
  slice bigint, part tinyint, position bigint, id blob, cid blob,
  PRIMARY KEY ((slice, part), position, id)
) WITH gc_grace_seconds = 10800;

-- Records with a limited retention, by age. kind 0: an operation (id: owner, 4 bytes, and id); 1: a removed pin (id: CID).
CREATE TABLE IF NOT EXISTS forget_queue (
  slice bigint, part tinyint, position bigint, kind tinyint, id blob, cid blob,
  PRIMARY KEY ((slice, part), position, kind, id)
) WITH gc_grace_seconds = 10800;

-- Directory of the slices of each list. list: the table and the other parts of its partition key, as bytes. era: for narrow
-- slices the position without its lower 26 bits, shifted; -1 for wide slices, and for the eras that have narrow ones. put: the
-- number of the row's last insertion.
CREATE TABLE IF NOT EXISTS list_slices (
  list blob, era bigint, slice bigint, put bigint,
  PRIMARY KEY ((list, era), slice)
) WITH gc_grace_seconds = 10800;

-- Widths of slices that differ from the default, from a position on (2 to the power of shift). entity: the table and the owner or
-- peer. bucket: 10 bits of a hash of the list; -1 for the list of buckets (list: the bucket, 2 bytes).
CREATE TABLE IF NOT EXISTS slice_widths (
  entity blob, bucket smallint, list blob, since bigint, shift tinyint,
  PRIMARY KEY ((entity, bucket), list, since)
);

-- Claims of operation ids. Written by conditional inserts and deletes.
CREATE TABLE IF NOT EXISTS operations (
  owner int, id text, hash blob, cid blob, at timestamp,
  PRIMARY KEY ((owner, id))
);

-- subject: 'pins', 'placements', 'peer/<peer>', 'owner/<number>'. counts: by number of the status, or one. A row includes the
-- writer's changes up to `upto` without `missing`, and those in `beyond`. Each row has one writer; its timestamps are stamps of
-- the writer's lease.
CREATE TABLE IF NOT EXISTS pin_counts (
  subject text, writer int, counts frozen<list<bigint>>, upto bigint, beyond frozen<set<bigint>>, missing frozen<set<bigint>>,
  PRIMARY KEY ((subject), writer)
);

-- Peers with counts. bucket: of a hash of the peer's name, one of 16.
CREATE TABLE IF NOT EXISTS counted_peers (
  bucket tinyint, peer text,
  PRIMARY KEY ((bucket), peer)
);

CREATE TABLE IF NOT EXISTS pin_events (
  slot int, cid blob, number bigint, place tinyint, at timestamp, kind tinyint, owner int, peer text, details text,
  PRIMARY KEY ((slot, cid), number, place)
) WITH CLUSTERING ORDER BY (number DESC, place DESC) AND gc_grace_seconds = 10800;

-- state: null while the change is open or if it was applied; 1: aborted.
CREATE TABLE IF NOT EXISTS feed (
  writer int, segment bigint, number bigint, slot int, cid blob, removed boolean, at timestamp, events blob, state tinyint,
  PRIMARY KEY ((writer, segment), number)
) WITH compaction = {'class': 'TimeWindowCompactionStrategy', 'compaction_window_unit': 'DAYS', 'compaction_window_size': '1'}
  AND default_time_to_live = 864000 AND gc_grace_seconds = 10800;

CREATE TABLE IF NOT EXISTS feed_segments (
  writer int, segment bigint, first bigint,
  PRIMARY KEY ((writer), segment)
) WITH default_time_to_live = 864000;

-- Writer ids. bucket: the id / 64. lease: its end by the holder's clock; null if the id is free. horizon: a bound of the holder's
-- change numbers from when the id was last taken or released. stamps: upper bound of the holder's timestamps. Written by
-- conditional statements only.
CREATE TABLE IF NOT EXISTS writers (
  bucket tinyint, writer int, incarnation uuid, lease timestamp, horizon bigint, stamps bigint, node text,
  PRIMARY KEY ((bucket), writer)
);

-- Low watermarks: all changes of a writer below its horizon are settled. Published several times a second, by plain writes of
-- that writer only.
CREATE TABLE IF NOT EXISTS writer_horizons (
  bucket tinyint, writer int, incarnation uuid, horizon bigint,
  PRIMARY KEY ((bucket), writer)
);

-- Owners, tokens, peers. bucket: of a hash of the id, one of 512 for owners and tokens, of 16 for others. marks: of the last 8
-- changes, 16 random bytes each, the newest first. Written by conditional statements only.
CREATE TABLE IF NOT EXISTS registry (
  kind text, bucket smallint, id text, json blob, marks blob,
  PRIMARY KEY ((kind, bucket), id)
);

-- Statistics by slot range. prefix: the first 8 bits of the slot. stat: see StatsTable.
CREATE TABLE IF NOT EXISTS partition_stats (
  prefix int, stat text, value bigint, updated timestamp,
  PRIMARY KEY ((prefix), stat)
);

-- Constants of the database: the slot hash key, generated once. Written by conditional inserts only.
CREATE TABLE IF NOT EXISTS facts (
  name text, value blob,
  PRIMARY KEY ((name))
);
