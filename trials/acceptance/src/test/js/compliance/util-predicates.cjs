// The suite's schema converter calls type checks that Node.js 23 has removed.

Object.assign(require('node:util'), {
  isUndefined: value => value === undefined,
  isArray: Array.isArray,
  isNumber: value => typeof value === 'number',
  isFunction: value => typeof value === 'function',
  isObject: value => value !== null && typeof value === 'object'
})
