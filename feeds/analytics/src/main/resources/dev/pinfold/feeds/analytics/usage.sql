SELECT owner, arg_max(pins, day) AS pins, arg_max(bytes, day) AS bytes, max(bytes) AS peak_bytes,
  (sum(bytes) // (SELECT count(*) FROM days))::BIGINT AS mean_bytes, sum(pins)::BIGINT AS pin_days
FROM daily GROUP BY owner, owner_id ORDER BY mean_bytes DESC, owner, owner_id
