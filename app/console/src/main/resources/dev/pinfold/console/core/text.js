// Localised texts, numbers and times.

import { kept } from './api.js'

export const LANGUAGES = { en: 'English', ru: 'Русский' }

const preferred = [kept.get('language'), ...navigator.languages.map(tag => tag.slice(0, 2))]
export const language = preferred.find(tag => Object.hasOwn(LANGUAGES, tag)) ?? 'en'

const { default: texts } = await import(`../texts/${language}.js`)
const numbers = new Intl.NumberFormat(language, { maximumFractionDigits: 1 })
let dates

export const number = value => numbers.format(value)

/** Returns the text for a key with each `{name}` substituted. `count` selects the plural form. */
export function t (key, values = {}) {
  const forms = texts[key]
  const text = typeof forms === 'string' ? forms : forms[new Intl.PluralRules(language).select(values.count)]
  return text.replace(/\{(\w+)\}/g, (_, name) => typeof values[name] === 'number' ? number(values[name]) : values[name])
}

/** Translates a value returned by the API. An unknown value is returned unchanged. */
export const word = (group, name, otherwise = name) => texts[`${group}.${name}`] ?? otherwise

export function size (bytes) {
  if (!(bytes >= 0)) return '–'
  const units = t('units').split(' ')
  const power = Math.min(units.length - 1, Math.floor(Math.log2(bytes || 1) / 10))
  return `${number(bytes / 1024 ** power)}\u00a0${units[power]}`
}

export function date (time) {
  dates ??= new Intl.DateTimeFormat(language, { dateStyle: 'medium', timeStyle: 'short' })
  return dates.format(new Date(time))
}

/** Formats a time relative to now, such as "5 minutes ago". */
export function distance (time) {
  const seconds = (new Date(time) - Date.now()) / 1000
  const [unit, length] = [['day', 86_400], ['hour', 3_600], ['minute', 60]]
    .find(([, length]) => Math.abs(seconds) >= 2 * length) ?? ['second', 1]
  return new Intl.RelativeTimeFormat(language, { numeric: 'auto' }).format(Math.trunc(seconds / length), unit)
}
