// Queries on the copies that the feeds in pinfold.yaml maintain. They may lag behind Pinfold.
import neo4j from 'neo4j-driver-lite';
import pg from 'pg';

const postgres = new pg.Pool({ host: '127.0.0.1' }); // Reads PGPORT, PGUSER, PGPASSWORD and PGDATABASE.
const graph = neo4j.driver(process.env.NEO4J_URL ?? 'bolt://127.0.0.1:7687', undefined, {
  disableLosslessIntegers: true,
  telemetryDisabled: true,
});

export const close = () => Promise.all([postgres.end(), graph.close()]);

const sql = async (text, values) => (await postgres.query(text, values)).rows;

const cypher = async (text, parameters) =>
  (await graph.executeQuery(text, parameters)).records.map((record) => record.toObject());

// PostgreSQL skips the partitions before `since`.
export const messagesByMonth = (since) =>
  sql(
    `SELECT tableoid::regclass AS partition, count(*) AS messages,
       count(edited_at) AS edited, count(deleted_at) AS deleted
     FROM messages.documents WHERE created_at >= $1
     GROUP BY 1 ORDER BY min(created_at)`,
    [since],
  );

export const friendsOfFriends = (user) =>
  cypher(
    `MATCH (me:User {id: $user})-[:FRIEND]->(friend)-[:FRIEND]->(other)
     WHERE other <> me AND NOT (me)-[:FRIEND]->(other)
     RETURN other.username AS username, count(friend) AS mutual_friends
     ORDER BY mutual_friends DESC, username LIMIT 20`,
    { user },
  );

export const recommendations = (user) =>
  cypher(
    `MATCH (me:User {id: $user})-[:FRIEND]->(friend)-[:LIKES]->(topic:Topic)
     WHERE NOT (me)-[:LIKES]->(topic)
     RETURN topic.id AS topic, count(friend) AS friends
     ORDER BY friends DESC, topic LIMIT 20`,
    { user },
  );

// Several accounts on one device can indicate fraud.
export const sharedDevices = () =>
  cypher(
    `MATCH (user:User)-[:USES]->(device:Device)
     WITH device, user ORDER BY user.username
     WITH device, collect(user.username) AS users WHERE size(users) > 1
     RETURN device.id AS device, users ORDER BY device`,
  );
