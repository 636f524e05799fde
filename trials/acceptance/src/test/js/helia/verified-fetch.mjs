// Usage: verified-fetch.mjs GATEWAY ROOT PATH SHA256
//
// The client has no libp2p, DNS or fallback gateway. Its only source is the one that Pinfold's router names.

import { createHash } from 'node:crypto'
import { withHTTP } from '@helia/http'
import { createVerifiedFetchWithHelia } from '@helia/verified-fetch'
import { createHeliaLight } from 'helia'
import { check, equal, finish, same } from '../shared/checks.mjs'

const [gateway, root, path, sha256] = process.argv.slice(2)

async function read (options) {
  const dns = { query: name => Promise.reject(new Error(`unexpected DNS query for ${name}`)) }
  const helia = await withHTTP(createHeliaLight({ dns }), {
    delegatedRouters: [gateway],
    recursiveGateways: [],
    allowLocal: true,
    allowInsecure: true
  }).start()
  try {
    const verifiedFetch = await createVerifiedFetchWithHelia(helia)
    const response = await verifiedFetch(`ipfs://${root}/${path}`, options)
    const body = Buffer.from(await response.arrayBuffer())
    equal(response.status, options ? 206 : 200, body.subarray(0, 1000).toString())
    return body
  } finally {
    await helia.stop()
  }
}

const whole = await check('a file of many blocks', read, body => equal(createHash('sha256').update(body).digest('hex'), sha256))
await check('a range', () => read({ headers: { range: 'bytes=300000-600000' } }), body => same(body, whole.subarray(300000, 600001)))
finish()
