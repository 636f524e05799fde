// Reads content from the IPFS gateway, which is another origin. The session is never sent there.

import { ask, path, Problem, query } from './api.js'

const READ_LIMIT_MS = 60_000
const ERROR_BYTES_MAX = 300

/** Reads at most `most` bytes of a response, and cancels the rest. */
async function prefix (response, most) {
  const chunks = []
  const reader = response.body?.getReader()
  for (let length = 0; reader && length < most;) {
    const { value, done } = await reader.read()
    if (done) break
    chunks.push(value)
    length += value.length
  }
  await reader?.cancel()
  return new Uint8Array(await new Blob(chunks).slice(0, most).arrayBuffer())
}

/** One path of a pin. The server's link bills the reads to the session's owner, and is signed for that path alone if necessary. */
export class Content {
  #path

  static async open (gateway, cid, segments) {
    const link = await ask('GET', `${path`pins/${cid}/link`}?${query({ path: segments.join('/') })}`)
    if (!link.path) throw new Problem(0, { code: 'cannot_sign' })
    return new Content(gateway, link)
  }

  constructor (gateway, link) {
    this.#path = link.path
    this.gateway = gateway
    /** The address for the console's own requests. Its Content-Security-Policy allows no other gateway. */
    this.source = gateway + link.path
    /** The address for users. It uses the owner's host name, if there is one. */
    this.url = link.url
    this.expires = link.expires_at
    /** The pin's CID in its default base. */
    this.root = link.path.split(/[/?]/)[2]
  }

  /** Returns whether an entry of this directory is a directory. The gateway redirects those to a path with a final slash. */
  async hasDirectory (name) {
    const entry = new Content(this.gateway, { path: this.#path.replace(/\/?(\?|$)/, (_, end) => `/${encodeURIComponent(name)}${end}`) })
    return new URL((await entry.read(0, { method: 'HEAD' })).url).pathname.endsWith('/')
  }

  /** Returns the final URL, the headers and the first `most` bytes of a response. */
  async read (most, { parameters = {}, ...options } = {}) {
    const url = [this.source, query(parameters)].filter(Boolean).join('&')
    let response, bytes
    try {
      response = await fetch(url, { ...options, credentials: 'omit', signal: AbortSignal.timeout(READ_LIMIT_MS) })
      bytes = await prefix(response, response.ok ? most : ERROR_BYTES_MAX)
    } catch {
      // Browsers do not reveal why a request to another origin has failed.
      throw new Problem(0, { code: 'gateway_unreachable', details: { URL: this.gateway } })
    }
    if (response.ok) return { url: response.url, headers: response.headers, bytes }
    throw new Problem(response.status, { code: 'gateway_rejected', details: { HTTP: `${response.status} ${new TextDecoder().decode(bytes)}`.trim() } })
  }
}
