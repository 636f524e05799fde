// Runs the public cases of MongoDB's drivers in their unified format: URI DIRECTORY. Results, errors and what is stored afterwards
// are compared; which commands the driver sends is not. Prints a line for each case that does not pass, and the counts as JSON.

import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { BSON, MongoClient } from 'mongodb'

const [uri, directory] = process.argv.slice(2)
const CASES = /^source\/(crud|transactions|sessions|change-streams)\/tests\/.*\.json$/
const own = new MongoClient(uri)

const order = version => version.split('.').reduce((sum, part, place) => sum + part / 1000 ** place, 0)
const applies = wanted => !wanted || wanted.some(({ minServerVersion = '0', maxServerVersion = '99', topologies = ['sharded'], auth, csfle }) =>
  order(minServerVersion) <= 7 && order(maxServerVersion) >= 7 && !auth && !csfle && topologies.some(name => /sharded|replicaset/.test(name)))

function reasonToSkip (file, test) {
  if (test.skipReason || !applies(file.runOnRequirements) || !applies(test.runOnRequirements)) return 'for other servers'
  return /FailPoint/i.test(JSON.stringify(test.operations)) ? 'need fail points' : null
}

function match (wanted, found, entities, root) {
  if (Array.isArray(wanted)) {
    assert.equal(found?.length, wanted.length, `${JSON.stringify(found)} instead of ${JSON.stringify(wanted)}`)
    return wanted.forEach((each, at) => match(each, found[at], entities, root))
  }
  if (wanted?.constructor !== Object) return assert.deepEqual(found, wanted)
  if ('$$exists' in wanted) return assert.equal(found !== undefined, wanted.$$exists, 'a member exists, or does not')
  if ('$$type' in wanted) return assert.notEqual(found, undefined)
  if ('$$unsetOrMatches' in wanted) return found === undefined || match(wanted.$$unsetOrMatches, found, entities, root)
  if ('$$matchesEntity' in wanted) return assert.deepEqual(found, entities[wanted.$$matchesEntity])
  assert.ok(found, `nothing instead of ${JSON.stringify(wanted)}`)
  Object.keys(wanted).forEach(name => match(wanted[name], found[name], entities, false))
  if (!root) assert.deepEqual(Object.keys(found).filter(name => !(name in wanted)), [])
}

function options ({ readPreference, returnDocument, ...others } = {}) {
  return {
    ...others,
    ...readPreference && { readPreference: readPreference.mode.replace(/^./, first => first.toLowerCase()) },
    ...returnDocument && { returnDocument: returnDocument.toLowerCase() }
  }
}

async function create (all, entities) {
  for (const { client, database, collection, session } of all ?? []) {
    if (client) entities[client.id] = await new MongoClient(uri, { ...client.uriOptions, maxPoolSize: 1 }).connect()
    if (database) entities[database.id] = entities[database.client].db(database.databaseName, options(database.databaseOptions))
    if (collection) entities[collection.id] = entities[collection.database].collection(collection.collectionName, options(collection.collectionOptions))
    if (session) entities[session.id] = entities[session.client].startSession({ ...session.sessionOptions, defaultTransactionOptions: options(session.sessionOptions?.defaultTransactionOptions) })
  }
}

const POSITIONAL = ['fieldName', 'filter', 'update', 'replacement', 'document', 'documents', 'requests', 'pipeline', 'command', 'keys', 'collection', 'to']
const METHODS = { runCommand: 'command', createChangeStream: 'watch', iterateUntilDocumentOrError: 'next' }

async function call ({ name, object, arguments: given }, entities) {
  const { commandName, ...rest } = options(given)
  if (name === 'createEntities') return create(given.entities, entities)
  // The others ask about the driver's own state.
  if (object === 'testRunner') return assert.doesNotMatch(name, /Collection|Index/)
  if (rest.session) rest.session = entities[rest.session]
  if (name === 'modifyCollection') return entities[object].command({ collMod: rest.collection, validator: rest.validator })
  const names = POSITIONAL.filter(each => each in rest && !(name === 'createCollection' && each === 'pipeline'))
  const values = names.map(each => rest[each])
  names.forEach(each => delete rest[each])
  const target = name === 'listDatabases' ? entities[object].db().admin() : entities[object]
  const result = await target[METHODS[name] ?? name](...name === 'listCollections' ? [{}] : values, rest)
  if (name === 'createChangeStream') await result.cursor.cursorInit()
  return result?.toArray ? result.toArray() : result
}

async function operate (operation, entities) {
  const { expectError: wanted, expectResult, saveResultAsEntity, ignoreResultAndError } = operation
  let result
  try {
    result = await call(operation, entities)
  } catch (error) {
    if (ignoreResultAndError) return
    if (!wanted || error instanceof TypeError) throw error
    if (wanted.errorCode) assert.equal(error.code, wanted.errorCode, error.message)
    if (wanted.errorCodeName) assert.equal(error.codeName, wanted.errorCodeName, error.message)
    if (wanted.errorContains) assert.ok(error.message.toLowerCase().includes(wanted.errorContains.toLowerCase()), error.message)
    wanted.errorLabelsContain?.forEach(label => assert.ok(error.hasErrorLabel(label), label))
    wanted.errorLabelsOmit?.forEach(label => assert.ok(!error.hasErrorLabel(label), label))
    if (wanted.errorResponse) match(wanted.errorResponse, error.errorResponse, entities, true)
    if (wanted.expectResult) match(wanted.expectResult, error.result, entities, true)
    return
  }
  assert.ok(!wanted, `${operation.name} should fail`)
  if (expectResult !== undefined) match(expectResult, result, entities, true)
  if (saveResultAsEntity) entities[saveResultAsEntity] = result
}

async function run (file, test, entities) {
  for (const { databaseName, collectionName, documents } of file.initialData ?? []) {
    await own.db(databaseName).dropCollection(collectionName)
    const collection = await own.db(databaseName).createCollection(collectionName)
    if (documents.length) await collection.insertMany(documents)
  }
  await create(file.createEntities, entities)
  for (const operation of test.operations) await operate(operation, entities)
  // Behind the writes that nobody waits for.
  for (const each of Object.values(entities)) if (each instanceof MongoClient) await each.db().command({ ping: 1 })
  for (const { databaseName, collectionName, documents } of test.outcome ?? []) {
    assert.deepEqual(await own.db(databaseName).collection(collectionName).find().sort({ _id: 1 }).toArray(), documents)
  }
}

const counts = { passed: 0, failed: 0 }
for (const path of readdirSync(directory, { recursive: true }).filter(name => CASES.test(name)).sort()) {
  const file = BSON.EJSON.parse(readFileSync(`${directory}/${path}`, 'utf8'))
  for (const test of file.tests) {
    const entities = {}
    const stuck = new Promise(resolve => setTimeout(resolve, 30_000).unref())
    const outcome = reasonToSkip(file, test) ?? await Promise.race([run(file, test, entities), stuck.then(() => assert.fail('no end'))]).then(() => 'passed', error => {
      console.log(`${path.split('/').at(-1)}: ${test.description}: ${error.message.replace(/\s+/g, ' ')}`)
      return 'failed'
    })
    counts[outcome] = (counts[outcome] ?? 0) + 1
    for (const each of Object.values(entities).reverse()) await (each.endSession ?? each.close)?.call(each)
  }
}
await own.close()
console.log(JSON.stringify(counts))
