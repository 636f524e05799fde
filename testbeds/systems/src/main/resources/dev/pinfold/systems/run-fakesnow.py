"""Runs fakesnow with its data on disk. Arguments: port, data directory.

fakesnow is written for Snowflake's Python connector. Two changes adapt it to the JDBC driver: PUT copies to the stage's
local directory, and results are JSON, as the driver requests, instead of Arrow. A result whose first cell starts with "chunk" is
served as Snowflake serves a large one: each row is a separate download, with the size that the client has asked for.
"""
import base64
import gzip
import importlib
import json
import sys

import pyarrow
import uvicorn
from fakesnow.instance import FakeSnow
from starlette.responses import JSONResponse, Response
from starlette.routing import Route

server = importlib.import_module("fakesnow.server")
port, data = sys.argv[1:]
session = {}
chunks = []


def cell(value):
    return None if value is None else str(value)


def split_into_chunks(result):
    chunks[:], result["rowset"] = result["rowset"], []
    size = int(session["CLIENT_RESULT_CHUNK_SIZE"]) << 20
    result["chunks"] = [
        {"url": f"http://127.0.0.1:{port}/chunks/{n}", "rowCount": 1, "uncompressedSize": size} for n in range(len(chunks))
    ]
    names = "CLIENT_MEMORY_LIMIT", "CLIENT_PREFETCH_THREADS", "CLIENT_RESULT_CHUNK_SIZE"
    result["parameters"] = [{"name": name, "value": int(session[name])} for name in names]


async def login(request):
    body = await request.body()
    compressed = request.headers.get("Content-Encoding") == "gzip"
    session.update(json.loads(gzip.decompress(body) if compressed else body)["data"].get("SESSION_PARAMETERS", {}))
    return await server.login_request(request)


def respond(content, **options):
    result = content.get("data") or {}
    if result.get("queryResultFormat") == "arrow":
        arrow = base64.b64decode(result.pop("rowsetBase64"))
        columns = pyarrow.ipc.open_stream(arrow).read_all().columns if arrow else []
        result["rowset"] = [list(map(cell, row)) for row in zip(*(column.to_pylist() for column in columns))]
        result["queryResultFormat"] = "json"
        if result["rowset"] and str(result["rowset"][0][0]).startswith("chunk"):
            split_into_chunks(result)
    return JSONResponse(content, **options)


server.app.routes[:0] = [
    Route("/session/v1/login-request", login, methods=["POST"]),
    Route("/chunks/{n:int}", lambda request: Response(json.dumps(chunks[request.path_params["n"]]))),
]
server.JSONResponse = respond
server.gcs_stage_info = lambda _request, _statement, upload: upload["stageInfo"]
server.shared_fs = FakeSnow(db_path=data)
uvicorn.run(server.app, host="127.0.0.1", port=int(port), access_log=False)
