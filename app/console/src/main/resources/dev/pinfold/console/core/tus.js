// Resumable uploads with the tus protocol. The files are sent as one form, so that a folder resumes like a single file.

import { ask, change, kept, path, Problem, send, session } from './api.js'

const TUS = { 'Tus-Resumable': '1.0.0' }

/** A proxy that buffers requests discards an interrupted one, so this limits the loss. */
const CHUNK_BYTES = 64 * 2 ** 20
const STALL_MS = 60_000
const BACKOFF_MS_MAX = 10_000
const UNFINISHED_MAX = 20

const isTransient = ({ status, code }) => !['file_unreadable', 'too_many_uploads'].includes(code) && [0, 408, 409, 423, 429, 502, 503, 504].includes(status)
const hasEnded = ({ status }) => [400, 404, 410].includes(status)

const stored = () => kept.get('uploads') ?? []

/** Returns the caller's uploads that this browser has started and not finished. */
export const unfinished = () => stored().filter(upload => upload.caller === session()?.caller)

const forget = ({ target }) => kept.set('uploads', stored().filter(upload => upload.target !== target))

/** Deletes an upload on the server, which frees its quota. */
export async function discard (upload) {
  try {
    await send('DELETE', upload.target, { headers: TUS })
  } catch (problem) {
    if (!hasEnded(problem)) throw problem
  }
  forget(upload)
}

/** Cancels an upload that the server lists, which another browser or program may have started. */
export async function cancel ({ id }) {
  try {
    await change('DELETE', path`unfinished-uploads/${id}`)
  } catch (problem) {
    if (!hasEnded(problem)) throw problem
  }
}

/** Identifies a choice of files and options. Pages without TLS have no SHA-256, so this is FNV-1a with 64 bits. */
function fingerprint (parameters, files) {
  let hash = 0xcbf29ce484222325n
  for (const byte of new TextEncoder().encode(JSON.stringify(['encoded', parameters, files.map(({ path, file }) => [path, file.size, file.lastModified])]))) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  }
  return hash.toString(16)
}

/** Composes a form with URL-encoded names, because the encoding of browsers is ambiguous. A Blob refers to its files, and does not read them. */
const formOf = (files, boundary) => new Blob([...files.flatMap(({ path, file }) => [
  `--${boundary}\r\nContent-Disposition: form-data; name="file"; filename="${encodeURIComponent(path)}"\r\n`,
  'Content-Type: application/octet-stream\r\n\r\n', file, '\r\n'
]), `--${boundary}--\r\n`])

async function create (parameters, length, boundary, signal) {
  const response = await send('POST', `uploads?${parameters}&file-names=encoded`, {
    signal,
    headers: { ...TUS, 'Upload-Length': length, 'Upload-Metadata': `filetype ${btoa(`multipart/form-data; boundary=${boundary}`)}` }
  })
  // The server may know itself by another address than this page does.
  return new URL(response.getResponseHeader('Location'), response.responseURL).href.replace(/^.*\/v1\//, '')
}

async function patch (target, body, offset, signal, progress) {
  const chunk = body.slice(offset, offset + CHUNK_BYTES)
  const stalled = new AbortController()
  let timer
  function watch (share) {
    const sent = offset + (chunk.size && share * chunk.size)
    clearTimeout(timer)
    // After the last byte, the server adds the content to IPFS, which can take long.
    if (sent < body.size) timer = setTimeout(() => stalled.abort(), STALL_MS)
    progress(sent)
  }
  watch(0)
  try {
    return await send('PATCH', target, {
      body: chunk,
      headers: { ...TUS, 'Upload-Offset': offset, 'Content-Type': 'application/offset+octet-stream' },
      signal: AbortSignal.any([signal, stalled.signal]),
      progress: watch
    })
  } catch (problem) {
    // Browsers report a file that was changed or deleted as a network error.
    if (!problem.status && !signal.aborted) {
      await chunk.stream().pipeTo(new WritableStream()).catch(() => Promise.reject(new Problem(0, { code: 'file_unreadable' })))
    }
    throw problem
  } finally {
    clearTimeout(timer)
  }
}

function pause (milliseconds, signal) {
  const over = AbortSignal.any([signal, AbortSignal.timeout(milliseconds)])
  return new Promise(resolve => over.aborted ? resolve() : over.addEventListener('abort', resolve))
}

/**
 * Uploads files, or continues an unfinished upload of the same files. It retries until it succeeds, fails permanently or
 * is cancelled.
 *
 * @param {{label: string, parameters: string, files: Array<{path: string, file: File}>}} job `parameters` is the query of
 *   a form upload
 * @param {(state: {sent: number, total: number, problem?: Problem}) => void} progress
 * @returns {Promise<{roots: object[]}>}
 */
export async function upload ({ label, parameters, files: chosen }, signal, progress) {
  // The order must be the same after a reload, and the files of a directory must be adjacent.
  const files = chosen.toSorted((a, b) => a.path < b.path ? -1 : Number(a.path > b.path))
  const id = fingerprint(parameters, files)
  let record = unfinished().find(one => one.id === id)
  const boundary = record?.boundary ?? crypto.getRandomValues(new Uint32Array(4)).join('x')
  const body = formOf(files, boundary)
  let isLocated = false
  let sent = 0
  let failures = 0
  const report = problem => progress({ sent, total: body.size, problem })

  /** Returns the state on the server. An upload that ended before this call is replaced; one that ends during it is an error. */
  async function locate () {
    if (record) {
      try {
        const status = await ask('GET', record.target, { signal })
        if (status.error) throw new Problem(status.error.status, status.error)
        isLocated = true
        return status
      } catch (problem) {
        if (isLocated || !hasEnded(problem)) throw problem
        forget(record)
        record = undefined
      }
    }
    const { caller } = session() ?? {}
    record = { id, caller, label, boundary, total: body.size, created: new Date().toISOString(), target: await create(parameters, body.size, boundary, signal) }
    kept.set('uploads', [...stored(), record].slice(-UNFINISHED_MAX))
    isLocated = true
    return { offset: 0 }
  }

  async function attempt () {
    for (;;) {
      let { offset, roots } = await locate()
      if (roots) {
        forget(record)
        return { roots }
      }
      do {
        signal.throwIfAborted()
        const response = await patch(record.target, body, offset, signal, bytes => {
          sent = bytes
          report()
        })
        offset = Number(response.getResponseHeader('Upload-Offset'))
        failures = 0
      } while (offset < body.size)
    }
  }

  report()
  for (;;) {
    try {
      return await attempt()
    } catch (problem) {
      if (!signal.aborted) {
        if (record && hasEnded(problem)) forget(record)
        if (!isTransient(problem)) throw problem
        report(problem)
        await pause(Math.min(BACKOFF_MS_MAX, 500 * 2 ** failures++), signal)
      }
    }
    if (signal.aborted) {
      if (record) await discard(record)
      signal.throwIfAborted()
    }
  }
}
