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

-- An owner had a CID from `since` to `until`, which is null while it still does. Before the first row of a CID, the creation times
-- of its requests apply. A row from a restored store is older than its predecessor, and replaces it from the predecessor's start.
CREATE VIEW holdings AS
WITH timed AS (
  SELECT cid, size, stamp, list_transform(requests, lambda r: {owner: r.owner, created: r.created}) AS owners,
    max(changed) OVER history AS since, row_number() OVER history = 1 AS is_first
  FROM changes WINDOW history AS (PARTITION BY cid ORDER BY stamp)
), spans AS (
  SELECT *, lead(since) OVER (PARTITION BY cid ORDER BY stamp) AS until FROM timed
)
SELECT r.owner, cid, size, min(CASE WHEN is_first THEN least(r.created, since) ELSE since END) AS since, until
FROM (SELECT * EXCLUDE (owners), unnest(owners) AS r FROM spans)
GROUP BY r.owner, cid, size, stamp, until;

-- Each owner's usage at the end of each day of the report period, and the change from the previous day.
CREATE VIEW daily AS
WITH steps AS (
  SELECT owner, greatest(moment::DATE, (SELECT min(day) - 1 FROM days)) AS day, sum(sign) AS pins, sum(sign * size) AS bytes
  FROM (SELECT owner, size, unnest([since, until]) AS moment, unnest([1, -1]) AS sign FROM holdings)
  WHERE moment IS NOT NULL GROUP BY ALL
), sums AS (
  SELECT day, owner, coalesce(sum(pins) OVER so_far, 0)::BIGINT AS pins, coalesce(sum(bytes) OVER so_far, 0)::BIGINT AS bytes,
    coalesce(steps.pins, 0)::BIGINT AS pins_change, coalesce(steps.bytes, 0)::BIGINT AS bytes_change
  FROM (FROM days UNION SELECT min(day) - 1 FROM days) CROSS JOIN (SELECT DISTINCT owner FROM steps) LEFT JOIN steps USING (day, owner)
  WINDOW so_far AS (PARTITION BY owner ORDER BY day)
)
FROM sums SEMI JOIN days USING (day) WHERE pins > 0 OR pins_change <> 0;

-- Requested pins that are stored on exactly one peer.
CREATE VIEW single_copies AS
SELECT cid, size, held[1].peer AS peer, list_sort(list_distinct(list_transform(requests, lambda r: r.owner))) AS owners
FROM (SELECT *, list_filter(placements, lambda p: p.status = 'pinned') AS held FROM pins)
WHERE len(held) = 1 AND len(requests) > 0;
