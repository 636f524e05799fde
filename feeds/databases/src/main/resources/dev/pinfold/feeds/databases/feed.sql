CREATE TABLE pinfold_feed (single boolean PRIMARY KEY DEFAULT true CHECK (single), stamp bigint NOT NULL, progress text);
COMMENT ON TABLE pinfold_feed IS 'How far Pinfold has written the tables of this schema. It undoes what others write to them.';
