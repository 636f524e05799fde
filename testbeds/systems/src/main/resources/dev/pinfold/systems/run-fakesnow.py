"""Runs fakesnow with its data on disk. Arguments: port, data directory.

Two changes adapt it to the tests. PUT copies to the stage's local directory, so the JDBC driver creates no cloud storage client.
A result whose first cell starts with "chunk" is served as Snowflake serves a large one: each row is a separate download, with the
size that the client has asked for.
"""
import json
import sys

import uvicorn
from fakesnow.server import create_app
from fakesnow.wire import connector_api
from starlette.responses import JSONResponse, Response
from starlette.routing import Route

port, data = sys.argv[1:]
session = {}
chunks = []
original_login = connector_api.ConnectorApi.login_request
original_upload = connector_api.ConnectorApi._upload_response


def split_into_chunks(result):
    chunks[:], result["rowset"] = result["rowset"], []
    size = int(session["CLIENT_RESULT_CHUNK_SIZE"]) << 20
    result["chunks"] = [
        {"url": f"http://127.0.0.1:{port}/chunks/{n}", "rowCount": 1, "uncompressedSize": size} for n in range(len(chunks))
    ]
    names = "CLIENT_MEMORY_LIMIT", "CLIENT_PREFETCH_THREADS", "CLIENT_RESULT_CHUNK_SIZE"
    result["parameters"] = [{"name": name, "value": int(session[name])} for name in names]


async def login(api, request):
    session.update((await connector_api._read_json_body(request))["data"]["SESSION_PARAMETERS"])
    return await original_login(api, request)


def upload(request, storage, spec):
    content = json.loads(original_upload(request, storage, spec).body)
    content["data"]["stageInfo"] = {"locationType": "LOCAL_FS", "location": spec.directory, "creds": {}}
    return JSONResponse(content)


def respond(content, **options):
    result = content.get("data") or {}
    if result.get("rowset") and str(result["rowset"][0][0]).startswith("chunk"):
        split_into_chunks(result)
    return JSONResponse(content, **options)


connector_api.ConnectorApi.login_request = login
connector_api.ConnectorApi._upload_response = staticmethod(upload)
connector_api.JSONResponse = respond
app = create_app(db_path=data)
app.routes.insert(0, Route("/chunks/{n:int}", lambda request: Response(json.dumps(chunks[request.path_params["n"]]))))
uvicorn.run(app, host="127.0.0.1", port=int(port), access_log=False)
