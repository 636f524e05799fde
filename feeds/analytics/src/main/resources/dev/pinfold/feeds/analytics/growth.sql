SELECT owner, sum(pins_change)::BIGINT AS more_pins, sum(bytes_change)::BIGINT AS more_bytes,
  arg_max(pins, day) AS pins, arg_max(bytes, day) AS bytes
FROM daily GROUP BY owner, owner_id ORDER BY more_bytes DESC, more_pins DESC, owner, owner_id
