CREATE TABLE documents (id text COLLATE "C" PRIMARY KEY, document jsonb NOT NULL);
COMMENT ON TABLE documents IS 'The documents of a collection.';
