"""An application on PyMongo: URI."""

import datetime
import sys

import pymongo

client = pymongo.MongoClient(sys.argv[1])
items = client.shop.items
day = datetime.datetime(2026, 1, 31)
items.create_index("sku", unique=True)
items.insert_many({"sku": n, "at": day + datetime.timedelta(n), "bytes": b"\0"} for n in range(500))
assert [item["sku"] for item in items.find()] == list(range(500))
assert items.count_documents({"at": {"$lt": day + datetime.timedelta(7)}}) == 7
done = items.bulk_write([pymongo.UpdateMany({}, {"$inc": {"stock": 2}}), pymongo.DeleteOne({"sku": 0})])
assert (done.modified_count, done.deleted_count) == (500, 1)
with items.watch(full_document="updateLookup") as changes, client.start_session() as session:
    session.with_transaction(lambda _: items.update_one({"sku": 1}, {"$inc": {"stock": -1}}, session=session))
    assert next(changes)["fullDocument"]["stock"] == 1
try:
    items.insert_one({"sku": 1})
except pymongo.errors.DuplicateKeyError:
    print(client.shop.list_collection_names())
