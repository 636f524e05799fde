// Reads content from the IPFS gateway, which is another origin. The session is never sent there.

import { ask, may, path, Problem, query, session } from './api.js'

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

/** One path of a pin. If the gateway asks for credentials, a link is signed for that path alone. */
export class Content {
  #cid
  #segments
  #isSigned = false

  constructor (gateway, cid, segments) {
    this.#cid = cid
    this.#segments = segments
    this.gateway = gateway
    /** The address for the console's own requests. Its Content-Security-Policy allows no other gateway. */
    this.source = `${gateway}/ipfs/${[cid, ...segments].map(encodeURIComponent).join('/')}`
    /** The address for users. A signed link uses the owner's host name, if there is one. */
    this.url = this.source
  }

  /** Returns the headers and the first `most` bytes of a response. */
  async read (most, { parameters = {}, ...options } = {}) {
    const url = [this.source, query(parameters)].filter(Boolean).join(this.#isSigned ? '&' : '?')
    let response, bytes
    try {
      response = await fetch(url, { ...options, credentials: 'omit', signal: AbortSignal.timeout(READ_LIMIT_MS) })
      bytes = await prefix(response, response.ok ? most : ERROR_BYTES_MAX)
    } catch {
      // Browsers do not reveal why a request to another origin has failed.
      throw new Problem(0, { code: 'gateway_unreachable', details: { URL: this.gateway } })
    }
    if (response.ok) return { headers: response.headers, bytes }
    if (response.status !== 401 || this.#isSigned) {
      throw new Problem(response.status, { code: 'gateway_rejected', details: { HTTP: `${response.status} ${new TextDecoder().decode(bytes)}`.trim() } })
    }
    await this.#sign()
    return this.read(most, { parameters, ...options })
  }

  async #sign () {
    if (!may('pin')) throw new Problem(0, { code: 'cannot_sign' })
    const owner = session().owner ?? (await ask('GET', path`pins/${this.#cid}`)).requests[0]?.owner
    if (!owner) throw new Problem(0, { code: 'not_pinned' })
    const link = await ask('POST', path`owners/${owner}/links`, { body: JSON.stringify({ path: [this.#cid, ...this.#segments].join('/') }) })
    Object.assign(this, { source: this.gateway + link.path, url: link.url, expires: link.expires_at })
    this.#isSigned = true
  }
}
