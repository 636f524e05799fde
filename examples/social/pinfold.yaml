# Both nodes use this file. README.md gives each its own name, region, directory and ports.
store: embedded # Each node has its own pins, which this example does not use.
shards:
  nodes: ["eu1=127.0.0.1:9200", "us1=127.0.0.1:9300"]
  copies: 1 # In production, keep the default of 3 and run three nodes in each region.
mongodb: {enabled: true}

feeds:
  messages: # The table messages.documents, with one partition per month.
    to: postgresql
    url: postgresql://127.0.0.1:5432/postgres
    user: pinfold
    secret-file: postgres-password
    what: documents/social.messages
    fields:
      conversation_id: text
      sender_id: text
      content: text
      created_at: timestamp
      edited_at: timestamp
      deleted_at: timestamp
    partition-by-month: created_at

  users:
    to: neo4j
    url: bolt://127.0.0.1:7687
    what: documents/social.profiles
    node: User
    fields: {username: text}

  friends:
    to: neo4j
    url: bolt://127.0.0.1:7687
    what: documents/social.friendships
    relationship: {type: FRIEND, from: {label: User, path: user}, to: {label: User, path: friend}}
    fields: {since: timestamp}

  likes:
    to: neo4j
    url: bolt://127.0.0.1:7687
    what: documents/social.likes
    relationship: {type: LIKES, from: {label: User, path: user}, to: {label: Topic, path: topic}}

  devices:
    to: neo4j
    url: bolt://127.0.0.1:7687
    what: documents/social.devices
    relationship: {type: USES, from: {label: User, path: user}, to: {label: Device, path: device}}
