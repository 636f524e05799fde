CREATE TABLE owners (id integer PRIMARY KEY, name text NOT NULL);
CREATE INDEX ON owners (name);
COMMENT ON TABLE owners IS 'The tenants that have requests. Join your customers by name.';

CREATE TABLE pins (cid text COLLATE "C" PRIMARY KEY, {pins});
COMMENT ON TABLE pins IS 'A CID that somebody wants, or that peers have yet to let go.';
COMMENT ON COLUMN pins.status IS 'queued, pinning, pinned or failed';
COMMENT ON COLUMN pins.size IS 'Bytes of the content; 0 while no peer has told.';
COMMENT ON COLUMN pins.replication_min IS 'Peers that must hold it; -1 for all.';

CREATE TABLE requests (
  id uuid PRIMARY KEY,
  cid text COLLATE "C" NOT NULL REFERENCES pins ON DELETE CASCADE,
  owner_id integer NOT NULL REFERENCES owners,
  {requests}
);
CREATE INDEX ON requests (cid);
CREATE INDEX ON requests (owner_id, created);
CREATE INDEX ON requests (expires) WHERE expires IS NOT NULL;
COMMENT ON TABLE requests IS 'The wish of an owner that a CID stay available; she may have several for one.';

CREATE TABLE placements (
  cid text COLLATE "C" REFERENCES pins ON DELETE CASCADE,
  peer text COLLATE "C",
  {placements},
  PRIMARY KEY (cid, peer)
);
CREATE INDEX ON placements (peer, status);
COMMENT ON TABLE placements IS 'A pin on an IPFS peer. Only the status pinned says that the peer holds it.';

CREATE TABLE events (
  cid text COLLATE "C" NOT NULL REFERENCES pins ON DELETE CASCADE,
  at timestamptz NOT NULL,
  kind text NOT NULL,
  owner_id integer,
  peer text,
  details text NOT NULL
);
CREATE INDEX ON events (cid);
COMMENT ON TABLE events IS 'The last events of each pin; they go with it.';

CREATE VIEW usage_by_owner AS
SELECT o.name AS owner, count(*) AS pins, sum(size) AS bytes
FROM (SELECT DISTINCT owner_id, cid FROM requests) r JOIN pins USING (cid) JOIN owners o ON o.id = owner_id GROUP BY o.id;
COMMENT ON VIEW usage_by_owner IS 'What each owner has now; a CID counts once for her.';

CREATE VIEW load_by_peer AS
SELECT peer, count(*) FILTER (WHERE l.status = 'pinned') AS pins, coalesce(sum(size) FILTER (WHERE l.status = 'pinned'), 0) AS bytes,
  count(*) FILTER (WHERE error <> '') AS failing
FROM placements l JOIN pins USING (cid) GROUP BY peer;
COMMENT ON VIEW load_by_peer IS 'What each peer holds, and at how many pins it fails.';

CREATE VIEW single_copies AS
SELECT cid, min(peer) AS peer FROM placements l
WHERE status = 'pinned' AND EXISTS (SELECT FROM requests r WHERE r.cid = l.cid) GROUP BY cid HAVING count(*) = 1;
COMMENT ON VIEW single_copies IS 'Wanted pins that would be lost with one peer.';

CREATE VIEW shared_content AS
SELECT cid, array_agg(DISTINCT o.name) AS owners FROM requests JOIN owners o ON o.id = owner_id GROUP BY cid HAVING count(DISTINCT o.id) > 1;
COMMENT ON VIEW shared_content IS 'CIDs that several owners want.';
