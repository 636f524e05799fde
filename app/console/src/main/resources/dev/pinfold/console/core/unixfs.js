// Reads UnixFS directories from a CAR file. Hashes are not verified, because the gateway is the service's own.

import { Problem } from './api.js'

const IDENTITY = 0x00
const SHA_256 = 0x12
const RAW = 0x55
const DAG_PB = 0x70

const SHARD = 5
const KINDS = { 0: 'file', 1: 'directory', 2: 'file', [SHARD]: 'directory' }

const malformed = () => new Problem(0, { code: 'gateway_malformed' })

class Reader {
  at = 0

  constructor (bytes) {
    this.bytes = bytes
  }

  get left () {
    return this.bytes.length - this.at
  }

  take (count) {
    if (count > this.left) throw malformed()
    return this.bytes.subarray(this.at, this.at += count)
  }

  varint () {
    for (let value = 0, unit = 1; ; unit *= 128) {
      const [byte] = this.take(1)
      value += byte % 128 * unit
      if (byte < 128) return value
    }
  }

  cid () {
    const isV0 = this.bytes[this.at] === SHA_256
    const start = this.at
    const [, codec] = isV0 ? [0, DAG_PB] : [this.varint(), this.varint()]
    const hash = this.varint()
    const digest = this.take(this.varint())
    return { codec, hash, digest, isV0, bytes: this.bytes.subarray(start, this.at) }
  }
}

/** Decodes a Protocol Buffers message into the list of values of each field number. */
function fields (bytes = new Uint8Array()) {
  const found = {}
  for (const reader = new Reader(bytes); reader.left;) {
    const tag = reader.varint()
    if (tag % 8 !== 0 && tag % 8 !== 2) throw malformed()
    ;(found[tag >> 3] ??= []).push(tag % 8 ? reader.take(reader.varint()) : reader.varint())
  }
  return found
}

/** Formats a CID as Kubo does: version 0 in base 58, and version 1 in base 32. */
export function cidText ({ bytes, isV0 }) {
  const digits = isV0 ? '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz' : 'abcdefghijklmnopqrstuvwxyz234567'
  const base = BigInt(digits.length)
  const length = isV0 ? 46 : Math.ceil(bytes.length * 8 / 5)
  let value = bytes.reduce((sum, byte) => sum << 8n | BigInt(byte), 0n) << BigInt(isV0 ? 0 : length * 5 - bytes.length * 8)
  let text = ''
  for (; text.length < length; value /= base) text = digits[value % base] + text
  return isV0 ? text : `b${text}`
}

/** Returns the blocks of a CAR file, in order. The file may be cut off at any point. */
function blocks (car) {
  const reader = new Reader(car)
  const sections = []
  // A section has a length of at most four bytes and a CID, so fewer bytes cannot contain one.
  while (reader.left > 4) {
    const length = reader.varint()
    if (length > reader.left) break
    sections.push(new Reader(reader.take(length)))
  }
  return sections.slice(1).map(section => ({ cid: section.cid(), bytes: section.take(section.left) }))
}

/**
 * Resolves a path in a CAR file that starts with the root block. Under a link that is signed for the path alone, the
 * file starts with the path's own block instead.
 *
 * @param {string} root the root's CID, as `cidText` formats it
 * @param {string[]} segments the path below the root
 * @returns {{cid: object, kind: 'file' | 'directory' | 'other', entries: object[], isComplete: boolean}} `isComplete` is
 *   false if the CAR file lacks a shard of the directory
 */
export function resolve (car, root, segments) {
  const all = blocks(car)
  if (!all.length) throw malformed()
  const byDigest = new Map(all.map(({ cid, bytes }) => [cid.digest.join(), bytes]))
  const names = new TextDecoder('utf-8', { ignoreBOM: true })

  function read (cid) {
    const node = { cid, kind: cid.codec === RAW ? 'file' : 'other', entries: [], isComplete: true }
    const pending = cid.codec === DAG_PB ? [cid] : []
    // Shards that link to each other repeatedly must not multiply the work.
    const seen = new Set()
    for (const next of pending) {
      const key = next.digest.join()
      if (seen.has(key)) continue
      seen.add(key)
      const block = next.hash === IDENTITY ? next.digest : byDigest.get(key)
      if (!block) {
        node.isComplete = false
        continue
      }
      const { 1: [data] = [], 2: links = [] } = fields(block)
      const { 1: [type] = [], 6: [fanout] = [256] } = fields(data)
      if (next === cid) node.kind = KINDS[type] ?? 'other'
      // In a shard, each name starts with its slot in hexadecimal. A link with no further name leads to another shard.
      const prefix = type === SHARD ? (fanout - 1).toString(16).length : 0
      for (const link of node.kind === 'directory' ? links : []) {
        const { 1: [target] = [new Uint8Array()], 2: [label] = [], 3: [size] = [] } = fields(link)
        const entry = { cid: new Reader(target).cid(), name: names.decode(label).slice(prefix), size }
        if (prefix && !entry.name) pending.push(entry.cid)
        else node.entries.push(entry)
      }
    }
    return node
  }

  // A redirect to a subdomain converts the root to version 1. Version 0 consists of the multihash alone.
  const first = all[0].cid
  const hasRoot = [first, { isV0: true, bytes: first.bytes.slice(-first.digest.length - 2) }].map(cidText).includes(root)
  return (hasRoot ? segments : []).reduce((directory, segment) => {
    const entry = directory.entries.find(({ name }) => name === segment)
    if (!entry) throw malformed()
    return read(entry.cid)
  }, read(first))
}
