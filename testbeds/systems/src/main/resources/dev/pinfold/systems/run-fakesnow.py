"""Runs fakesnow with its data on disk. Arguments: port, data directory.

fakesnow is written for Snowflake's Python connector. Two changes adapt it to the JDBC driver: PUT copies to the stage's
local directory, and results are JSON, as the driver requests, instead of Arrow.
"""
import base64
import importlib
import sys

import pyarrow
import uvicorn
from fakesnow.instance import FakeSnow
from starlette.responses import JSONResponse

server = importlib.import_module("fakesnow.server")
port, data = sys.argv[1:]


def cell(value):
    return None if value is None else str(value)


def respond(content, **options):
    result = content.get("data") or {}
    if result.get("queryResultFormat") == "arrow":
        arrow = base64.b64decode(result.pop("rowsetBase64"))
        columns = pyarrow.ipc.open_stream(arrow).read_all().columns if arrow else []
        result["rowset"] = [list(map(cell, row)) for row in zip(*(column.to_pylist() for column in columns))]
        result["queryResultFormat"] = "json"
    return JSONResponse(content, **options)


server.JSONResponse = respond
server.gcs_stage_info = lambda _request, _statement, upload: upload["stageInfo"]
server.shared_fs = FakeSnow(db_path=data)
uvicorn.run(server.app, host="127.0.0.1", port=int(port), access_log=False)
