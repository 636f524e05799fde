"""Runs bqemulator with its data on disk. Arguments: REST port, gRPC port, data directory."""
import os
import sys
from pathlib import Path

import duckdb_extension_spatial

rest_port, grpc_port, data = sys.argv[1:]

# The emulator downloads this DuckDB extension unless it is installed already.
extension = next(Path(duckdb_extension_spatial.__file__).parent.glob("extensions/*/*.duckdb_extension"))
platform = "linux_arm64" if os.uname().machine == "aarch64" else "linux_amd64"
installed = Path.home() / ".duckdb/extensions" / extension.parent.name / platform / extension.name
if not installed.exists():
    installed.parent.mkdir(parents=True)
    installed.symlink_to(extension)

os.environ.update(
    BQEMU_REST_PORT=rest_port,
    BQEMU_GRPC_PORT=grpc_port,
    BQEMU_PERSISTENCE_MODE="persistent",
    BQEMU_DATA_DIR=data,
    BQEMU_UPLOAD_STAGING_DIR=str(Path.home() / "uploads"),
    BQEMU_ENABLE_FORMAT_EXTENSIONS="false",
)

from bqemulator.cli import main
from bqemulator.versioning.snapshots import SnapshotManager

# For time travel, which no test uses, the emulator copies a whole table after each change.
SnapshotManager.capture = lambda *_, **__: None

main(["start"])
