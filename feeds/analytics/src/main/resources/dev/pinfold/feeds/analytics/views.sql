-- The current state of each pin.
CREATE VIEW pins AS
SELECT * EXCLUDE (changed, removed, stamp, digest)
FROM changes SEMI JOIN (SELECT cid, max(stamp) AS stamp FROM changes GROUP BY cid) USING (cid, stamp)
WHERE NOT removed;

CREATE VIEW requests AS
SELECT r.id, r.owner, cid, r.name, status, size, r.* EXCLUDE (id, owner, owner_id, name) REPLACE (map_from_entries(r.metadata) AS metadata)
FROM (SELECT cid, status, size, unnest(requests) AS r FROM pins);

CREATE VIEW placements AS
SELECT cid, size, p.* FROM (SELECT cid, size, unnest(placements) AS p FROM pins);

-- An owner had a CID from `since` to `until`, which is null while it still does. A row can arrive late, so an owner who is new in it
-- counts from the creation of its request, unless the request is older than the previous row, as after a hand-over. A row from a
-- restored store is older than its predecessor, and replaces it from the predecessor's start.
CREATE VIEW holdings AS
WITH timed AS (
  SELECT cid, size, stamp, list_transform(requests, lambda r: {owner: r.owner, id: r.owner_id, created: r.created}) AS owners,
    max(changed) OVER (PARTITION BY cid ORDER BY stamp) AS since
  FROM changes
), spans AS (
  SELECT *, lead(since) OVER history AS until, lag(since) OVER history AS previous,
    lag(list_transform(owners, lambda r: r.id)) OVER history AS previous_ids
  FROM timed WINDOW history AS (PARTITION BY cid ORDER BY stamp)
), periods AS (
  SELECT r.owner, r.id AS owner_id, cid, size, until,
    min(CASE WHEN previous IS NULL
      OR (date_trunc('milliseconds', r.created) > previous AND NOT coalesce(list_contains(previous_ids, r.id), false))
      THEN least(r.created, since) ELSE since END) AS since
  FROM (SELECT * EXCLUDE (owners), unnest(owners) AS r FROM spans)
  GROUP BY r.owner, r.id, cid, size, stamp, until
), names AS (
  -- Rows that were written after an owner's removal call it "owner N".
  SELECT owner_id, max(owner) AS name FROM periods WHERE owner NOT LIKE 'owner %' GROUP BY owner_id
)
SELECT CASE WHEN owner LIKE 'owner %' THEN coalesce(name, owner) ELSE owner END AS owner, cid, size, since, until, owner_id
FROM periods LEFT JOIN names USING (owner_id);

-- Each owner's usage at the end of each day of the report period, and the change from the previous day.
CREATE VIEW daily AS
WITH steps AS (
  SELECT owner, owner_id, greatest(moment::DATE, (SELECT min(day) - 1 FROM days)) AS day, sum(sign) AS pins, sum(sign * size) AS bytes
  FROM (SELECT owner, owner_id, size, unnest([since, until]) AS moment, unnest([1, -1]) AS sign FROM holdings)
  WHERE moment IS NOT NULL GROUP BY ALL
), sums AS (
  SELECT day, owner, coalesce(sum(pins) OVER so_far, 0)::BIGINT AS pins, coalesce(sum(bytes) OVER so_far, 0)::BIGINT AS bytes,
    coalesce(steps.pins, 0)::BIGINT AS pins_change, coalesce(steps.bytes, 0)::BIGINT AS bytes_change, owner_id
  FROM (FROM days UNION SELECT min(day) - 1 FROM days) CROSS JOIN (SELECT DISTINCT owner, owner_id FROM steps)
    LEFT JOIN steps USING (day, owner, owner_id)
  WINDOW so_far AS (PARTITION BY owner, owner_id ORDER BY day)
)
FROM sums SEMI JOIN days USING (day) WHERE pins > 0 OR pins_change <> 0;

-- Requested pins that are stored on exactly one peer.
CREATE VIEW single_copies AS
SELECT cid, size, held[1].peer AS peer, list_sort(list_distinct(list_transform(requests, lambda r: r.owner))) AS owners
FROM (SELECT *, list_filter(placements, lambda p: p.status = 'pinned') AS held FROM pins)
WHERE len(held) = 1 AND len(requests) > 0;
