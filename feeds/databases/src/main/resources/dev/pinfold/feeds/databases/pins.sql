CREATE TABLE owners (id integer PRIMARY KEY, name text NOT NULL);
CREATE INDEX ON owners (name);
COMMENT ON TABLE owners IS 'The tenants that have pin requests. Join to your customer data by name.';

CREATE TABLE pins (cid text COLLATE "C" PRIMARY KEY, {pins});
COMMENT ON TABLE pins IS 'A CID that is requested, or that peers have not yet unpinned.';
COMMENT ON COLUMN pins.status IS 'queued, pinning, pinned or failed';
COMMENT ON COLUMN pins.size IS 'Content size in bytes; 0 until a peer reports it.';
COMMENT ON COLUMN pins.replication_min IS 'Minimum number of peers that must store the pin; -1 for all peers.';

CREATE TABLE requests (
  id uuid PRIMARY KEY,
  cid text COLLATE "C" NOT NULL REFERENCES pins ON DELETE CASCADE,
  owner_id integer NOT NULL REFERENCES owners,
  {requests}
);
CREATE INDEX ON requests (cid);
CREATE INDEX ON requests (owner_id, created);
CREATE INDEX ON requests (expires) WHERE expires IS NOT NULL;
COMMENT ON TABLE requests IS 'A request by an owner to keep a CID available. An owner may have several requests for one CID.';

CREATE TABLE placements (
  cid text COLLATE "C" REFERENCES pins ON DELETE CASCADE,
  peer text COLLATE "C",
  {placements},
  PRIMARY KEY (cid, peer)
);
CREATE INDEX ON placements (peer, status);
COMMENT ON TABLE placements IS 'A pin on an IPFS peer. The peer stores the content only if the status is pinned.';

CREATE TABLE events (
  cid text COLLATE "C" NOT NULL REFERENCES pins ON DELETE CASCADE,
  at timestamptz NOT NULL,
  kind text NOT NULL,
  owner_id integer,
  peer text,
  details text NOT NULL
);
CREATE INDEX ON events (cid);
ALTER TABLE events REPLICA IDENTITY FULL;
COMMENT ON TABLE events IS 'The most recent events of each pin. They are deleted with the pin.';

CREATE VIEW usage_by_owner AS
SELECT o.name AS owner, count(*) AS pins, sum(size) AS bytes
FROM (SELECT DISTINCT owner_id, cid FROM requests) r JOIN pins USING (cid) JOIN owners o ON o.id = owner_id GROUP BY o.id;
COMMENT ON VIEW usage_by_owner IS 'Current usage per owner. Each CID counts once per owner.';

CREATE VIEW load_by_peer AS
SELECT peer, count(*) FILTER (WHERE l.status = 'pinned') AS pins, coalesce(sum(size) FILTER (WHERE l.status = 'pinned'), 0) AS bytes,
  count(*) FILTER (WHERE error <> '') AS failing
FROM placements l JOIN pins USING (cid) GROUP BY peer;
COMMENT ON VIEW load_by_peer IS 'Pins and bytes stored per peer, and the number of failing pins.';

CREATE VIEW single_copies AS
SELECT cid, min(peer) AS peer FROM placements l
WHERE status = 'pinned' AND EXISTS (SELECT FROM requests r WHERE r.cid = l.cid) GROUP BY cid HAVING count(*) = 1;
COMMENT ON VIEW single_copies IS 'Requested pins that are stored on exactly one peer.';

CREATE VIEW shared_content AS
SELECT cid, array_agg(DISTINCT o.name) AS owners FROM requests JOIN owners o ON o.id = owner_id GROUP BY cid HAVING count(DISTINCT o.id) > 1;
COMMENT ON VIEW shared_content IS 'CIDs requested by more than one owner.';
