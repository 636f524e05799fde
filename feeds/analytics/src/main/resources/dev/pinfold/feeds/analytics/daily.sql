SELECT day, owner, pins, bytes FROM daily ORDER BY day, owner, owner_id
