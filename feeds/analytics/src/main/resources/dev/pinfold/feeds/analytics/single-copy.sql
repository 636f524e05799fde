SELECT cid, size, peer, array_to_string(owners, ' ') AS owners FROM single_copies ORDER BY size DESC, cid
