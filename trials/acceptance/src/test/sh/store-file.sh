#!/bin/sh
# Runs in a server's container: waits for a storage host, stores a file, and prints its CID.
set -eu
pinfold wait >&2
timeout 300 sh -c 'until pinfold peer ls -o name | grep -q .; do sleep 2; done'
pinfold add --wait -o name /usr/bin/true
