#!/bin/sh
# Configures and starts Kubo for the Helm chart and the Compose files.
# Each line of KUBO_CONFIG has a configuration key, a space and a JSON value. Each line of KUBO_ANNOUNCE has the name of a pod,
# a space and a JSON array of its public addresses.
set -eu

if [ ! -f "$IPFS_PATH/config" ]; then
  ipfs init
  # Without fsync, a power failure can lose the blocks of an acknowledged pin.
  sed -i 's/"sync": false/"sync": true/' "$IPFS_PATH/config"
fi
# After a crash, this file would direct the following commands to the dead daemon.
rm -f "$IPFS_PATH/api"
# "ipfs config" rejects the repository of an earlier release.
ipfs repo migrate

announce=$(printf '%s\n' "${KUBO_ANNOUNCE:-}" | sed -n "s/^${POD_NAME:-} //p")
secret=$(cat /etc/pinfold/kubo.token)
printf '%s\n' \
  "API.Authorizations {\"pinfold\": {\"AuthSecret\": \"$secret\", \"AllowedPaths\": [\"/api/v0\"]}}" \
  'Addresses.API "/ip4/0.0.0.0/tcp/5001"' \
  'Addresses.Gateway "/ip4/0.0.0.0/tcp/8080"' \
  'Gateway.NoFetch true' \
  'Discovery.MDNS.Enabled false' \
  'Swarm.DisableNatPortMap true' \
  "${POD_NAME:+Addresses.AppendAnnounce ${announce:-[]}}" \
  "${KUBO_CONFIG:-}" |
  while read -r key value; do
    [ -z "$key" ] || ipfs config --json "$key" "$value"
  done

exec ipfs daemon
