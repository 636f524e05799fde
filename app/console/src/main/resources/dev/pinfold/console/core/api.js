// Client of the admin API. URLs are relative to the page, so the console works under any path
// prefix.

const READ_LIMIT_MS = 60_000

/** An error response of the API. The status is 0 if there was no response. */
export class Problem extends Error {
  constructor (status, { code = 'no_answer', title = '', details = {} } = {}) {
    super(title)
    Object.assign(this, { status, code, details })
  }
}

/** Local storage, namespaced by path so that consoles on the same origin do not share it. */
export const kept = {
  get: name => JSON.parse(localStorage.getItem(location.pathname + name)),
  set: (name, value) => localStorage.setItem(location.pathname + name, JSON.stringify(value))
}

/** The caller's identity, as last reported by the server. It only affects rendering; the server enforces permissions. */
export const session = () => kept.get('session')

export const isOperator = () => session()?.owner === null

/** Whether the Pinning Service API's port serves this page. That port accepts owners only. */
export const isPublicPort = () => document.documentElement.dataset.api === 'pinning'

const RIGHTS = ['read', 'pin', 'administer']
export const may = right => RIGHTS.indexOf(session()?.suspended ? 'read' : session()?.right) >= RIGHTS.indexOf(right)

/** A token that is limited to storage classes cannot start jobs. */
export const mayStartJobs = () => may('pin') && !session().classes?.length

/** The unfinished uploads of a session that has ended in this tab. Their URLs work without a session, so they are no longer stored. */
export const abandoned = []

function remember (who) {
  if (JSON.stringify(who) === JSON.stringify(session())) return
  if (who?.key !== session()?.key) {
    abandoned.push(...kept.get('uploads') ?? [])
    kept.set('uploads', [])
  }
  kept.set('session', who)
  dispatchEvent(new Event('session'))
}

/** Refreshes the caller's identity from the server. */
export async function identify () {
  const key = session()?.key
  try {
    const who = await ask('GET', 'session')
    if (key === session()?.key) remember({ ...who, key })
  } catch (problem) {
    if (problem.status !== 401) throw problem
    if (key === session()?.key) remember(null)
  }
}

export async function signIn (token) {
  if (!/^[ -~]+$/.test(token)) throw new Problem(401, { code: 'unauthorized' })
  remember(await ask('POST', 'session', { headers: { Authorization: `Bearer ${token}` } }))
}

export async function signOut () {
  await ask('DELETE', 'session')
  remember(null)
}

/** Builds a query string from the non-empty values. An array repeats its parameter. */
export function query (values) {
  const pairs = Object.entries(values).flatMap(([name, all]) => [all].flat().map(one => [name, one]))
  return new URLSearchParams(pairs.filter(([, value]) => (value ?? '') !== '')).toString()
}

// The browser resolves "." and ".." to another route, even if percent-encoded. The server removes the "~" prefix.
const segment = value => /^\.\.?$/.test(value) ? `~${value}` : encodeURIComponent(value)

/** Template tag for a path in which each value is exactly one segment. */
export const path = (strings, ...values) => String.raw(strings, ...values.map(segment))

// Uses XMLHttpRequest because fetch does not report upload progress.
function exchange (method, target, { body, headers, signal, progress }) {
  return new Promise(resolve => {
    const request = new XMLHttpRequest()
    request.open(method, `v1/${target}`)
    request.timeout = method === 'GET' ? READ_LIMIT_MS : 0
    const key = session()?.key
    const all = { 'Cache-Control': 'no-store', ...(key && { 'Session-Key': key }), ...headers }
    for (const header of Object.entries(all)) request.setRequestHeader(...header)
    if (progress) request.upload.onprogress = sent => progress(sent.loaded / sent.total)
    signal?.addEventListener('abort', () => request.abort())
    request.onloadend = () => resolve(request)
    request.send(body)
  })
}

const typeOf = answer => answer.getResponseHeader('Content-Type') ?? ''

/** Describes a response that is missing, or that comes from a proxy. */
function unexplained (method, { status }) {
  const code = status === 413 ? 'proxy_limit' : method === 'GET' ? 'no_answer' : 'outcome_unknown'
  return new Problem(status, { code, details: status ? { HTTP: status } : {} })
}

/** Returns the completed XMLHttpRequest. Throws a Problem on failure. */
export async function send (method, target, options = {}) {
  const answer = await exchange(method, target, options)
  const { status } = answer
  if (typeOf(answer).includes('problem+json')) {
    const problem = new Problem(status, JSON.parse(answer.responseText))
    if (problem.code === 'too_many_requests' || problem.code === 'overloaded') {
      // The request had no effect. Retry with jitter, so that the parts of a page do not collide again.
      await new Promise(resolve => setTimeout(resolve, 1000 + 1000 * Math.random()))
      const tries = (options.tries ?? 0) + 1
      if (tries < 5 && !options.signal?.aborted) return send(method, target, { ...options, tries })
    }
    // A follower may not have replicated a new session yet. Confirm with the leader before signing
    // out.
    if (status === 401 && (target !== 'session' || method === 'DELETE')) await identify()
    throw problem
  }
  if (status < 200 || status >= 300) throw unexplained(method, answer)
  return answer
}

/** Returns the JSON response, an array for an NDJSON stream, or undefined for 204. Throws a Problem on failure. */
export async function ask (method, target, options) {
  const answer = await send(method, target, options)
  const { status, responseText: text } = answer
  if (status === 204) return undefined
  if (!typeOf(answer).includes('json')) throw unexplained(method, answer)
  return typeOf(answer).includes('ndjson') ? text.trim().split('\n').map(line => JSON.parse(line)) : JSON.parse(text)
}

/** Sends a modifying request, then refreshes everything on the page. With a `version`, it fails if the resource has another. */
export async function change (method, target, json, version) {
  const headers = { 'Content-Type': 'application/json', ...(version !== undefined && { 'If-Match': `"${version}"` }) }
  try {
    return await ask(method, target, { body: JSON.stringify(json), headers })
  } finally {
    dispatchEvent(new Event('changed'))
  }
}
