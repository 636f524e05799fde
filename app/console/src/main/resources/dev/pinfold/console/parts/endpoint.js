// The address that owners give to their clients.

import { ask, isOperator, isPublicPort, session } from '../core/api.js'
import { address } from './bits.js'

export const UNKNOWN_URL = 'PINNING_API_URL'

/** Returns the address of the Pinning Service API as this browser would reach it, or `UNKNOWN_URL`. It never fails. */
export async function pinningUrl () {
  const known = session().pinning_url?.replace(/\/$/, '') ?? (isPublicPort() ? address() : undefined)
  if (known || !isOperator()) return known ?? UNKNOWN_URL
  // A new token is shown only once, so it must be shown even if this request fails.
  const { pinning_url: url } = await ask('GET', 'server').catch(() => ({}))
  return url?.replace(/\/\/(0\.0\.0\.0|\[::\])(?=:)/, `//${location.hostname}`) ?? UNKNOWN_URL
}
