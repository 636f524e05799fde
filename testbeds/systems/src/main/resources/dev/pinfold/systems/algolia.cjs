// A stand-in for the calls of Algolia that feeds make: PORT DIRECTORY SECRET. As there, a write is a task that shows only
// later, and one record above 10 kB refuses its whole batch.
const fs = require('node:fs')
const { text } = require('node:stream/consumers')

const [port, directory, secret] = process.argv.slice(2)
const journal = `${directory}/tasks`
const indexes = new Map()
const waiting = []
let published = 0

const made = name => indexes.get(name) ?? indexes.set(name, { settings: {}, records: new Map() }).get(name)
const refusal = (status, message) => Object.assign(new Error(message), { status })

function apply ([name, what, body]) {
  const index = made(name)
  if (what === 'settings') Object.assign(index.settings, body)
  if (what === 'clear') index.records.clear()
  for (const { action, body: record } of body.requests ?? []) {
    if (action === 'deleteObject') index.records.delete(record.objectID)
    else index.records.set(record.objectID, record)
  }
  if (body.operation === 'copy') made(body.destination).settings = { ...index.settings }
  if (body.operation === 'move') indexes.set(body.destination, index)
  if (body.operation === 'move' || what === '') indexes.delete(name)
  published++
}

function read (name, what, task, body) {
  if (what === 'task') return { status: Number(task) <= published ? 'published' : 'notPublished' }
  if (what === 'objects') return { results: body.requests.map(each => indexes.get(each.indexName)?.records.get(each.objectID) ?? null) }
  if (!indexes.has(name)) throw refusal(404, 'Index does not exist')
  if (what === 'settings') return made(name).settings
  const ids = [...made(name).records.keys()].filter(id => id > (body.cursor ?? '')).sort()
  const page = ids.slice(0, body.hitsPerPage ?? 1000)
  return { hits: page.map(id => made(name).records.get(id)), cursor: page.length < ids.length ? page.at(-1) : undefined }
}

function answer (request, body) {
  if (request.headers['x-algolia-api-key'] !== secret) throw refusal(403, 'Invalid Application-ID or API key')
  const [name, what = '', task] = new URL(request.url, 'http://here').pathname.split('/').slice(3)
  if (request.method === 'GET' || what === 'objects' || what === 'browse') return read(name, what, task, body)
  if (body.requests?.some(each => JSON.stringify(each.body).length > 10000)) throw refusal(400, 'Record is too big')
  fs.appendFileSync(journal, `\n${JSON.stringify([name, what, body])}\t`)
  return { taskID: published + waiting.push([name, what, body]), objectIDs: [] }
}

if (fs.existsSync(journal)) fs.readFileSync(journal, 'utf8').split('\n').filter(line => line.endsWith('\t')).forEach(line => apply(JSON.parse(line)))
setInterval(() => waiting.splice(0).forEach(apply), 30)

require('node:http').createServer(async (request, response) => {
  response.setHeader('Content-Type', 'application/json')
  try {
    response.end(JSON.stringify(answer(request, JSON.parse(await text(request) || '{}'))))
  } catch (failure) {
    response.writeHead(failure.status ?? 500).end(JSON.stringify({ message: failure.message }))
  }
}).listen(port, '127.0.0.1', () => console.log('ready'))
