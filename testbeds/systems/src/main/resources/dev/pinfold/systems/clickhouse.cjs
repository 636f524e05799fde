// ClickHouse's HTTP interface as far as feeds use it, over its real engine: PORT DIRECTORY SECRET.
const { Session } = require('chdb')
const { writeFileSync } = require('node:fs')
const { buffer } = require('node:stream/consumers')

const [port, directory, secret] = process.argv.slice(2)
const session = new Session(`${directory}/engine`)
session.query('CREATE DATABASE IF NOT EXISTS feeds')

require('node:http').createServer(async (request, response) => {
  try {
    const body = await buffer(request)
    if (request.headers.authorization !== `Basic ${btoa(`pinfold:${secret}`)}`) throw new Error('Code: 516. Authentication failed')
    const insert = new URL(request.url, 'http://here').searchParams.get('query')
    if (insert) writeFileSync('rows', body)
    response.end(session.query(insert ? insert.replace(/^INSERT INTO \S+/, "$& FROM INFILE 'rows'") : body.toString(), 'TabSeparated'))
  } catch (failure) {
    response.writeHead(500, { 'X-ClickHouse-Exception-Code': /Code: (\d+)/.exec(failure.message)?.[1] ?? '0' }).end(failure.message)
  }
}).listen(port, '127.0.0.1', () => console.log('ready')).keepAliveTimeout = 0
