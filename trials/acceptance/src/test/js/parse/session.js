// Starts Parse Server with its default options, and uses its REST API. Arguments: the database URI and a free port.

import { ParseServer } from 'parse-server'
import { configureLogger } from 'parse-server/lib/Adapters/Logger/WinstonLogger.js'
import { check, equal, finish, same } from '../shared/checks.mjs'

const [databaseURI, port] = process.argv.slice(2)
const serverURL = `http://127.0.0.1:${port}/parse`
// Standard output is for the checks, and Parse Server logs warnings before it reads its own option `silent`.
configureLogger({ silent: true, logsFolder: null })
await ParseServer.startApp({
  databaseURI, serverURL, appId: 'app', masterKey: 'master', host: '127.0.0.1', port: Number(port), mountPath: '/parse', silent: true, logsFolder: null
})

const client = headers => async (method, path, body) => {
  const response = await fetch(serverURL + path, {
    method,
    body: JSON.stringify(body),
    headers: { 'X-Parse-Application-Id': 'app', 'Content-Type': 'application/json', ...headers }
  })
  return response.json()
}
const anonymous = client({})
const master = client({ 'X-Parse-Master-Key': 'master' })
const json = value => encodeURIComponent(JSON.stringify(value))
const pointer = (className, { objectId }) => ({ __type: 'Pointer', className, objectId })
const signUp = username => anonymous('POST', '/users', { username, password: 'secret' })
const logIn = password => anonymous('POST', '/login', { username: 'Ann', password })

const USERNAME_TAKEN = 202
const NOT_FOUND = 101
const INVALID_SESSION = 209

const user = await check('a user signs up', () => signUp('Ann'), created => equal(created.code, undefined))
await check('her name is taken in any case', () => signUp('aNN'), ({ code }) => equal(code, USERNAME_TAKEN))
await check('one of two concurrent sign-ups succeeds', () => Promise.all([signUp('Bob'), signUp('Bob')]),
  both => same(both.map(({ code = 0 }) => code).sort(), [0, USERNAME_TAKEN]))
await check('a wrong password is rejected', () => logIn('wrong'), ({ code }) => equal(code, NOT_FOUND))
const ann = client({ 'X-Parse-Session-Token': (await logIn('secret')).sessionToken })
await check('she is logged in', () => ann('GET', '/users/me'), ({ username }) => equal(username, 'Ann'))

const post = await master('POST', '/classes/Post', { title: 'Baking cakes', votes: 1, tags: ['food'], author: pointer('_User', user) })
await ann('POST', '/classes/Post', { title: 'Tea', votes: 5, ACL: { [user.objectId]: { read: true } } })
await check('operators update an object',
  () => master('PUT', `/classes/Post/${post.objectId}`, {
    votes: { __op: 'Increment', amount: 2 },
    tags: { __op: 'AddUnique', objects: ['food', 'home'] },
    likes: { __op: 'AddRelation', objects: [pointer('_User', user)] }
  }),
  ({ votes, tags }) => same([votes, tags], [3, ['food', 'home']]))
await check('an ACL hides an object', () => anonymous('GET', '/classes/Post'),
  ({ results }) => same(results.map(({ title }) => title), ['Baking cakes']))
await check('a query filters, sorts, counts and follows a pointer',
  () => ann('GET', `/classes/Post?where=${json({ votes: { $gt: 2 } })}&order=-votes&count=1&include=author`),
  ({ count, results }) => same([count, results.map(({ votes }) => votes), results[1].author.username], [2, [5, 3], 'Ann']))
await check('a relation is queried', () => ann('GET', `/users?where=${json({ $relatedTo: { object: pointer('Post', post), key: 'likes' } })}`),
  ({ results }) => same(results.map(({ username }) => username), ['Ann']))
await check('a text search finds a word by its stem',
  () => ann('GET', `/classes/Post?where=${json({ title: { $text: { $search: { $term: 'cake' } } } })}&order=$score&keys=$score,title`),
  ({ results }) => same(results.map(({ title, score }) => [title, score]), [['Baking cakes', 0.75]]))
await check('an aggregation adds up a field', () => master('GET', `/aggregate/Post?$group=${json({ _id: null, votes: { $sum: '$votes' } })}`),
  ({ results }) => equal(results[0].votes, 8))

await master('DELETE', `/classes/Post/${post.objectId}`)
await check('a deleted object is gone', () => master('GET', `/classes/Post/${post.objectId}`), ({ code }) => equal(code, NOT_FOUND))
await ann('POST', '/logout', {})
await check('her session ends', () => ann('GET', '/users/me'), ({ code }) => equal(code, INVALID_SESSION))

finish()
