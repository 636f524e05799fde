// Marks content as a file or a folder, once that is known.

import { html } from '../lit-html/lit-html.js'
import { word } from '../core/text.js'

const RETRY_MS = 30_000
const CACHED_MAX = 10_000

/** Content never changes, so a kind stays valid. */
const known = new Map()

export const kindMark = cid => {
  const kind = known.get(cid)
  return kind === 'file' || kind === 'directory'
    ? html`<span class="kind" data-kind=${kind} role="img" aria-label=${word('kind', kind)} title=${word('kind', kind)}></span>`
    : ''
}

/**
 * Looks up the kinds of the CIDs that have none yet, and then calls `draw`.
 *
 * @param {(cids: string[]) => Promise<Record<string, string>>} read
 */
export async function loadKinds (cids, read, draw) {
  const missing = [...new Set(cids)].filter(cid => !known.has(cid))
  if (!missing.length) return
  if (known.size > CACHED_MAX) known.clear()
  for (const cid of missing) known.set(cid, 'unknown')
  // The marks are optional, and the list itself reports an outage.
  const kinds = await read(missing).catch(() => ({}))
  for (const cid of missing) {
    if (kinds[cid] && kinds[cid] !== 'unknown') known.set(cid, kinds[cid])
    else setTimeout(() => known.delete(cid), RETRY_MS)
  }
  draw()
}
