// kubo-rpc-client: a program that knows an IPFS daemon, and is given the proxy in its place.
//
// Arguments: URL of the proxy, URL of the cluster API, whose pins it must find.

import { CID, create } from 'kubo-rpc-client'
import { check, cidOf, equal, eventually, finish, match, ok, refused, same } from '../shared/checks.mjs'

const [url, cluster] = process.argv.slice(2)
const ipfs = create({ url })

const all = async items => {
  const found = []
  for await (const item of items) found.push(item)
  return found
}
const pins = async options => (await all(ipfs.pin.ls(options))).map(pin => pin.cid.toString())
const allocation = cid => fetch(`${cluster}/allocations/${cid}`)

// ---- files

const words = 'content for a daemon'
const added = await check('add', () => ipfs.add(words, { cidVersion: 1, rawLeaves: true }),
  added => equal(added.cid.toString(), cidOf(words)))
await check('it is a pin of the cluster', () => allocation(added.cid), answer =>
  equal(answer.status, 200))
await check('cat', async () => Buffer.concat(await all(ipfs.cat(added.cid))).toString(),
  content => equal(content, words))

const large = Buffer.alloc(8 << 20, 'all work and no play ')
const big = await check('add of a large file without a pin', () => ipfs.add(large, { pin: false }))
await check('cat of it', async () => Buffer.concat(await all(ipfs.cat(big.cid))), content =>
  ok(large.equals(content)))
await check('it is no pin', () => allocation(big.cid), answer => equal(answer.status, 404))

const files = [{ path: 'd/1.txt', content: 'one' }, { path: 'd/2.txt', content: 'two' }]
const directory = await check('addAll', () => all(ipfs.addAll(files)), added =>
  same(added.map(each => each.path), ['d/1.txt', 'd/2.txt', 'd']))
await check('of a directory its root is pinned', pins, cids => {
  ok(cids.includes(directory[2].cid.toString()))
  ok(!cids.includes(directory[0].cid.toString()))
})

// ---- pins

await check('pin.add', () => ipfs.pin.add(big.cid, { name: 'big' }), cid => same(cid, big.cid))
await check('pin.ls', () => all(ipfs.pin.ls({ paths: big.cid, names: true })), ([pin]) => {
  same(pin.cid, big.cid)
  equal(pin.type, 'recursive')
  equal(pin.name, 'big')
})
await eventually('a peer holds it', async () => (await fetch(`${cluster}/pins/${big.cid}`)).json(),
  info => Object.values(info.peer_map).some(peer => peer.status === 'pinned'))
await check('pin.add of a path', () => ipfs.pin.add(`/ipfs/${directory[2].cid}/1.txt`), cid =>
  same(cid, directory[0].cid))
await check('pin.rm', () => ipfs.pin.rm(big.cid), cid => same(cid, big.cid))
await refused('pin.rm of what is not pinned', () => ipfs.pin.rm(big.cid), error =>
  match(error.message, /not pinned/))
await refused('pin.ls of what is not pinned', () => pins({ paths: big.cid }), error =>
  match(error.message, /not pinned/))

const node = await check('dag.put', () => ipfs.dag.put({ made: 'here' }, { pin: true }))
await check('block.put', () => ipfs.block.put(Buffer.from('a block'), { format: 'raw', pin: true }))
await check('both are pinned', pins, cids => {
  ok(cids.includes(node.toString()))
  ok(cids.includes(cidOf('a block')))
})
await check('dag.get', () => ipfs.dag.get(CID.parse(node.toString())), found =>
  same(found.value, { made: 'here' }))

// ---- the repository, and what is the daemon's own affair

await eventually('repo.stat has the sizes of the peers', () => ipfs.repo.stat(), stat =>
  stat.repoSize > 0n && stat.storageMax >= stat.repoSize)
await check('files.write', () => ipfs.files.write('/a', 'in a file', { create: true }))
await check('files.read', async () => Buffer.concat(await all(ipfs.files.read('/a'))).toString(),
  content => equal(content, 'in a file'))
await check('id', () => ipfs.id(), id => ok(id.id))
const garbage = await check('add of garbage', () => ipfs.add('nobody wants this', { pin: false }))
await check('repo.gc', () => all(ipfs.repo.gc()), freed => {
  same(freed.filter(each => each.err), [])
  // A block is told by its content alone.
  const hashes = freed.map(each => each.cid.multihash.bytes.toString())
  ok(hashes.includes(garbage.cid.multihash.bytes.toString()))
})
await check('what is pinned is still there',
  async () => Buffer.concat(await all(ipfs.cat(added.cid))).toString(),
  content => equal(content, words))

finish()
