// An application on mongoose, and on the driver below it: URI.

import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { setTimeout as pause } from 'node:timers/promises'
import mongoose from 'mongoose'
import { check, finish } from '../shared/checks.mjs'

await mongoose.connect(process.argv[2], { dbName: 'blog' })
const { Schema, model, connection } = mongoose
const User = model('User', new Schema({ email: { type: String, unique: true }, phone: { type: String, unique: true, sparse: true }, credit: Schema.Types.Decimal128 }))
const Post = model('Post', new Schema({ title: String, by: { type: Schema.Types.ObjectId, ref: 'User' }, tags: [String], notes: [{ text: String }] }, { timestamps: true }).index({ by: 1, createdAt: -1 }))
const Visit = model('Visit', new Schema({ at: { type: Date, expires: 60 } }))
await Promise.all([User, Post, Visit].map(each => each.init()))
const [ann, bob] = await User.create([{ email: 'ann', credit: '10.10' }, { email: 'bob', credit: '0' }])
await Visit.create([{ at: new Date(0) }, { at: new Date(2e12) }])

await check('indexes are as they were declared', async () => {
  await assert.rejects(User.create({ email: 'ann' }), { code: 11000, keyValue: { email: 'ann' } })
  for (const each of [User, Post, Visit]) assert.deepEqual(await each.diffIndexes(), { toDrop: [], toCreate: [] })
})

await check('pages, references and sums', async () => {
  await Post.insertMany(Array.from({ length: 300 }, (_, n) => ({ title: `post ${n}`, by: n % 3 ? ann : bob, tags: ['all', `t${n % 2}`] })))
  const all = await Post.find()
  assert.equal(all[299].title, 'post 299')
  const page = await Post.find({ _id: { $lt: all[10]._id } }).sort('-_id').limit(2).populate('by')
  assert.deepEqual(page.map(post => [post.title, post.by.email]), [['post 9', 'bob'], ['post 8', 'ann']])
  assert.deepEqual(await Post.aggregate().match({ by: bob._id }).unwind('tags').sortByCount('tags').limit(1), [{ _id: 'all', count: 100 }])
})

await check('a document is saved by its changes, and a stale one is not', async () => {
  const [post, stale] = [await Post.findOne(), await Post.findOne()]
  post.notes.push({ text: 'first' })
  post.tags.pull('all')
  await post.save()
  post.notes[0].text = 'changed'
  await post.save()
  assert.deepEqual((await Post.findOne({ 'notes.text': /^ch/ }).lean()).tags, ['t0'])
  stale.tags = ['other']
  await assert.rejects(stale.save(), { name: 'VersionError' })
})

await check('transactions at once, which a change stream sees', async () => {
  const changes = User.collection.watch([{ $match: { 'documentKey._id': bob._id } }])
  await changes.tryNext()
  await Promise.all([1, 2, 3].map(() => connection.transaction(async session => {
    await User.updateOne({ _id: ann }, { $inc: { credit: '-0.10' } }, { session })
    await User.updateOne({ _id: bob }, { $inc: { credit: '0.10' } }, { session })
  })))
  for (const credit of ['0.10', '0.20', '0.30']) assert.equal(String((await changes.next()).updateDescription.updatedFields.credit), credit)
  await changes.close()
})

await check('GridFS', async () => {
  const files = new mongoose.mongo.GridFSBucket(connection.db)
  const bytes = Buffer.alloc(20e6, 'seven b')
  await pipeline(Readable.from([bytes]), files.openUploadStream('large'))
  assert.ok(bytes.equals(await buffer(files.openDownloadStreamByName('large'))))
})

await check('documents end by their dates', async () => {
  while (await Visit.countDocuments() > 1) await pause(200)
  assert.equal((await Visit.findOne()).at.getTime(), 2e12)
})

await mongoose.disconnect()
finish()
