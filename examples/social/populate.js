// Writes the sample data. Run it once, on an empty database.
import assert from 'node:assert';
import * as social from './social.js';

await social.createIndexes();

const alice = await social.signUp('alice', 'eu');
const bob = await social.signUp('bob', 'eu');
const carol = await social.signUp('carol', 'us');
const dave = await social.signUp('dave', 'us');
const erin = await social.signUp('erin', 'us');

const token = await social.signIn(alice, 'laptop');
assert(await social.findSession(alice, token));
await social.signIn(dave, 'tablet');
await social.signIn(erin, 'tablet', 1); // This session expires after one second.

const chat = await social.startConversation(alice, [carol], 'Trip');
await social.send(chat, alice, "Let's meet in Lisbon", new Date('2025-09-30T18:00Z'));
const typo = await social.send(chat, carol, 'On Fridya?', new Date('2025-10-01T09:00Z'));
const mistake = await social.send(chat, alice, 'Wrong chat', new Date('2025-10-02T12:00Z'));
await social.editMessage(typo, carol, 'On Friday?');
await social.deleteMessage(mistake, alice);

for (const [one, other] of [[alice, bob], [alice, carol], [bob, dave], [carol, dave], [carol, erin]]) {
  await social.befriend(one, other);
}
for (const [user, topic] of [[alice, 'chess'], [bob, 'chess'], [bob, 'jazz'], [carol, 'jazz'], [carol, 'surfing']]) {
  await social.like(user, topic);
}
for (const [user, points] of [[alice, 70], [bob, 90], [carol, 70], [dave, 40]]) {
  await social.addPoints(user, points);
}

console.log([alice, bob, carol, dave, erin].join('\n'));
await social.client.close();
