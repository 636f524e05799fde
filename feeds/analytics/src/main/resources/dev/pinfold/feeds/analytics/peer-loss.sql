SELECT peer, count(*) AS lost_pins, sum(size)::BIGINT AS lost_bytes FROM single_copies GROUP BY peer ORDER BY lost_bytes DESC, peer
