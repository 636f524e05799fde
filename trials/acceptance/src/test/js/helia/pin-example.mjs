// Usage: pin-example.mjs MODULE CONTENT
//
// Passes a Helia node to the console's example. The node listens on loopback only, and has no discovery, router or DNS.

import { withBitswap } from '@helia/bitswap'
import { withLibp2pLight } from '@helia/libp2p'
import { unixfs } from '@helia/unixfs'
import { identify } from '@libp2p/identify'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import { createHeliaLight } from 'helia'

const [module, content] = process.argv.slice(2)
const { pinRemotely } = await import(module)

const dns = { query: name => Promise.reject(new Error(`unexpected DNS query for ${name}`)) }
const helia = await withBitswap(withLibp2pLight(createHeliaLight({ dns }), {
  dns,
  addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
  transports: [tcp()],
  connectionEncrypters: [noise()],
  streamMuxers: [yamux()],
  services: { identify: identify() }
})).start()

const request = await pinRemotely(helia, await unixfs(helia).addBytes(Buffer.from(content)), 'from Helia')
console.log(request.status)
await helia.stop()
process.exit(0)
