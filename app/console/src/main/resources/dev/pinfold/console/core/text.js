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

/** Translates the name of a server component. An unknown name is returned unchanged. */
export const component = name => typeof texts[name] === 'string' ? texts[name] : name

export const units = () => t('units').split(' ')

export function size (bytes) {
  if (!(bytes >= 0)) return '–'
  const power = Math.min(units().length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10))
  return `${number(bytes / 1024 ** power)}\u00a0${units()[power]}`
}

export function date (time) {
  dates ??= new Intl.DateTimeFormat(language, { dateStyle: 'medium', timeStyle: 'short' })
  return dates.format(new Date(time))
}

/** Formats a time with the options of `Intl.DateTimeFormat`. */
export const dateAs = (time, options) => new Date(time).toLocaleString(language, options)

/** Returns a number of seconds in the largest unit that fits twice, as `[amount, unit]`. */
function rounded (seconds) {
  const [unit, length] = [['day', 86_400], ['hour', 3_600], ['minute', 60]]
    .find(([, length]) => Math.abs(seconds) >= 2 * length) ?? ['second', 1]
  return [Math.trunc(seconds / length), unit]
}

/** Formats a time relative to now, such as "5 minutes ago". */
export const distance = time =>
  new Intl.RelativeTimeFormat(language, { numeric: 'auto' }).format(...rounded((new Date(time) - Date.now()) / 1000))

/** Formats a number of seconds, such as "5 minutes". */
export function duration (seconds) {
  const [amount, unit] = rounded(seconds)
  return amount.toLocaleString(language, { style: 'unit', unit, unitDisplay: 'long' })
}
