// The application's reads and writes, with the ordinary MongoDB driver.
//
// A user's ID is a hash tag such as "{alice:eu:113}". Pinfold stores every document whose ID
// starts with that tag on one shard in the user's home region.
import { createHash, randomBytes, randomUUID } from 'node:crypto';
import { MongoClient } from 'mongodb';

export const client = new MongoClient(process.env.MONGODB_URL ?? 'mongodb://127.0.0.1:27017');
const db = client.db('social');
const profiles = db.collection('profiles');
const sessions = db.collection('sessions');
const conversations = db.collection('conversations');
const messages = db.collection('messages');

export async function createIndexes() {
  await profiles.createIndex({ username: 1 }, { unique: true });
  await sessions.createIndex({ expires_at: 1 }, { expireAfterSeconds: 0 });
  await messages.createIndex({ conversation_id: 1, created_at: 1 });
}

// Profiles and the leaderboard

export async function signUp(username, home) {
  const { tag } = await db.command({ homeTag: username, home });
  await profiles.insertOne({ _id: tag, username, home, score: 0, created_at: new Date() });
  return tag;
}

export const findProfile = (username) => profiles.findOne({ username });

export const addPoints = (user, score) => profiles.updateOne({ _id: user }, { $inc: { score } });

export const leaderboard = () =>
  profiles
    .aggregate([
      { $setWindowFields: { sortBy: { score: -1 }, output: { rank: { $rank: {} } } } },
      { $sort: { rank: 1, username: 1 } },
      { $limit: 10 },
      { $project: { _id: 0, rank: 1, username: 1, home: 1, score: 1 } },
    ])
    .toArray();

// Sessions. The TTL index deletes them within seconds of their expiry.

const sessionId = (user, token) => user + createHash('sha256').update(token).digest('hex');

export async function signIn(user, device, seconds = 24 * 3600) {
  const token = randomBytes(32).toString('hex');
  const expires_at = new Date(Date.now() + seconds * 1000);
  await sessions.insertOne({ _id: sessionId(user, token), device, expires_at });
  await link('devices', user, 'device', device);
  return token;
}

export const findSession = (user, token) =>
  sessions.findOne({ _id: sessionId(user, token), expires_at: { $gt: new Date() } });

export const listSessions = () =>
  sessions.find({}, { projection: { _id: 0, device: 1 }, sort: { device: 1 } }).toArray();

// Conversations. A conversation and its messages are stored in its creator's home.

export async function startConversation(creator, others, title) {
  const _id = creator + randomUUID();
  await conversations.insertOne({ _id, title, members: [creator, ...others] });
  return _id;
}

export const findConversation = (title) => conversations.findOne({ title });

export async function send(conversation_id, sender_id, content, created_at = new Date()) {
  const _id = `${conversation_id}/${randomUUID()}`;
  await messages.insertOne({ _id, conversation_id, sender_id, content, created_at });
  return _id;
}

const changeMessage = (_id, sender_id, update) =>
  messages.updateOne({ _id, sender_id, deleted_at: null }, update);

export const editMessage = (id, sender, content) =>
  changeMessage(id, sender, { $set: { content, edited_at: new Date() } });

export const deleteMessage = (id, sender) =>
  changeMessage(id, sender, { $set: { deleted_at: new Date() }, $unset: { content: '' } });

export const history = (conversation_id) =>
  messages.find({ conversation_id }, { sort: { created_at: 1 } }).toArray();

// Documents that the feeds turn into relationships

const link = (collection, user, field, target, options) =>
  db.collection(collection).updateOne(
    { _id: user + target },
    { $setOnInsert: { user, [field]: target, since: new Date() } },
    { upsert: true, ...options },
  );

export const like = (user, topic) => link('likes', user, 'topic', topic);

// Each user has one half of a friendship at home. The transaction may span two regions.
export const befriend = (one, other) =>
  client.withSession((session) =>
    session.withTransaction(async () => {
      await link('friendships', one, 'friend', other, { session });
      await link('friendships', other, 'friend', one, { session });
    }),
  );
