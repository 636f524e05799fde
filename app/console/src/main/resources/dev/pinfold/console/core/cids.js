// Recognises CIDs in text that users type or paste. The server validates them.

import { Problem } from './api.js'

const PATTERN = String.raw`Qm\w{44}|ba[a-z2-7]{48,}|BA[A-Z2-7]{48,}|baf(?:kq|ya|yq)[a-z2-7]{3,}|[kz][a-zA-Z\d]{45,}|f01[\da-f]{64,}`
const WHOLE = new RegExp(`^(?:${PATTERN})$`)
const WITHIN = new RegExp(`(?<![a-zA-Z\\d])(?:${PATTERN})`, 'g')

/** Extracts the CID from a bare CID, an IPFS path or a gateway URL. */
export const bare = typed => typed.trim()
  .replace(/^https?:\/\/(\w+)\.ipfs\.[^/?#\s]+\/?([?#]\S*)?$/, '$1')
  .replace(/^(?:ipfs:\/\/|\S*\/ipfs\/)(\w+)\/?([?#]\S*)?$/, '$1')

export const isCid = typed => WHOLE.test(bare(typed))

const firstWord = text => text.match(/^([^\s,;]*)[\s,;]*(.*)$/s).slice(1)

/**
 * Parses lines that have one or more CIDs and an optional name for them.
 *
 * @throws {Problem} if a name contains another CID, which would otherwise stay unpinned without notice
 */
export const pastedPins = typed => typed.split(/\r?\n/).flatMap((line, index) => {
  // A spreadsheet's empty rows have only separators.
  if (/^[\s,;]*$/.test(line)) return []
  const cids = []
  let name = line.trim()
  do {
    const [word, rest] = firstWord(name)
    cids.push(bare(word))
    name = rest
  } while (isCid(firstWord(name)[0]))
  const stray = name.match(WITHIN)?.find(cid => !cids.includes(cid))
  if (stray) throw new Problem(0, { code: 'cid_in_name', details: { line: index + 1, CID: stray } })
  return cids.map(cid => ({ cid, name }))
})
