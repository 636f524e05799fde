SELECT owner, owner_id,
  ((sum(size::HUGEINT * seconds) + 1800) // 3600)::DECIMAL(38, 0) AS byte_hours,
  ((sum(seconds) * 1000 + 1800) // 3600)::DECIMAL(18, 0) * 0.001 AS pin_hours
FROM (
  SELECT owner, owner_id, size,
    epoch_ms(least(until, (SELECT max(day) + 1 FROM days)::TIMESTAMPTZ, now())) // 1000
      - epoch_ms(greatest(since, (SELECT min(day) FROM days)::TIMESTAMPTZ)) // 1000 AS seconds
  FROM holdings WHERE owner <> '(retention)'
)
WHERE seconds > 0 GROUP BY owner, owner_id ORDER BY byte_hours DESC, owner, owner_id
