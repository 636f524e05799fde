# shellcheck shell=bash
# Sourced by ./dev and .ci/run: locates Kubo for the tests that run real IPFS daemons.
#
# has_kubo          returns 0 if `ipfs` is on the PATH or in the user's cache. Kubo.java looks in the same places.
# install_kubo      installs conda-forge's package into the user's cache

# shellcheck source=etc/find-tools.sh
. "$(dirname "${BASH_SOURCE[0]}")/find-tools.sh"

has_kubo() { command -v ipfs >/dev/null || [ -d "$(locked_tool_prefix kubo)" ]; }

install_kubo() { install_locked_tool kubo; }
