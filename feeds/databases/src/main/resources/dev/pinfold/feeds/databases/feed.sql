CREATE TABLE pinfold_feed (single boolean PRIMARY KEY DEFAULT true CHECK (single), stamp bigint NOT NULL, progress text);
COMMENT ON TABLE pinfold_feed IS 'The progress of the Pinfold feed that writes this schema. Pinfold reverts changes that others make to its tables.';
