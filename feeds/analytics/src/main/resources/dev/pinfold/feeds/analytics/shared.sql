SELECT cid, size, count(DISTINCT owner) AS owners, size * (owners - 1) AS saved_bytes,
  string_agg(DISTINCT owner, ' ' ORDER BY owner) AS names
FROM requests SEMI JOIN (SELECT cid FROM pins WHERE len(requests) > 1) USING (cid)
GROUP BY cid, size HAVING owners > 1 ORDER BY saved_bytes DESC, owners DESC, cid
