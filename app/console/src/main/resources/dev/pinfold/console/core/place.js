// Routing. The page and its parameters are in the URL fragment, so every view has a link.

import { query } from './api.js'

export function here () {
  const [, page, parameters] = location.hash.match(/^#?\/?([^?]*)(.*)/)
  return { page: page || 'overview', values: Object.fromEntries(new URLSearchParams(parameters)) }
}

export const link = (page, values = {}) => `#/${page}?${query(values)}`.replace(/\?$/, '')

export function go (page, values) {
  location.hash = link(page, values)
}

/** Returns whether content at this URL would run in the console's origin, with access to the session. */
export const sharesOrigin = url => new URL(url).origin === location.origin
