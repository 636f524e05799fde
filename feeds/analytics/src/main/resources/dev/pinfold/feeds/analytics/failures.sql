SELECT p.peer, count(DISTINCT cid) AS failed_pins, mode(p.error) AS commonest_error, max(p.since)::DATE AS last_day
FROM (SELECT cid, unnest(placements) AS p FROM changes)
WHERE p.error <> '' AND p.since::DATE IN (FROM days)
GROUP BY p.peer ORDER BY failed_pins DESC, p.peer
