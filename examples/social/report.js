// Prints the result of each query.
import * as queries from './queries.js';
import * as social from './social.js';

function print(title, rows) {
  console.log(title);
  for (const row of rows) {
    console.log('  ' + Object.keys(row).map((key) => `${key}=${row[key]}`).join('  '));
  }
}

const show = ({ created_at, content, edited_at, deleted_at }) => ({
  day: created_at.toISOString().slice(0, 10),
  text: deleted_at ? '(deleted)' : content + (edited_at ? ' (edited)' : ''),
});

const alice = await social.findProfile('alice');
const trip = await social.findConversation('Trip');

print('Conversation', (await social.history(trip._id)).map(show));
print('Sessions', await social.listSessions());
print('Leaderboard', await social.leaderboard());
print('Messages by month (PostgreSQL)', await queries.messagesByMonth('2025-01-01'));
print("Alice's friends of friends (Neo4j)", await queries.friendsOfFriends(alice._id));
print('Recommendations for Alice (Neo4j)', await queries.recommendations(alice._id));
print('Shared devices (Neo4j)', await queries.sharedDevices());

await Promise.all([social.client.close(), queries.close()]);
