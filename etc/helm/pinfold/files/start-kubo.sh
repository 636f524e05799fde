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
# An IPv6 listener fails on a host without IPv6, and accepts no IPv4 connections.
all_addresses() {
  if grep -qs . /proc/net/if_inet6; then
    echo "[\"/ip4/0.0.0.0/tcp/$1\", \"/ip6/::/tcp/$1\"]"
  else
    echo "\"/ip4/0.0.0.0/tcp/$1\""
  fi
}
secret=$(cat /etc/pinfold/kubo.token)
printf '%s\n' \
  "API.Authorizations {\"pinfold\": {\"AuthSecret\": \"$secret\", \"AllowedPaths\": [\"/api/v0\"]}}" \
  "Addresses.API $(all_addresses 5001)" \
  "Addresses.Gateway $(all_addresses 8080)" \
  'Gateway.NoFetch true' \
  'Discovery.MDNS.Enabled false' \
  'Swarm.DisableNatPortMap true' \
  "${POD_NAME:+Addresses.AppendAnnounce ${announce:-[]}}" \
  "${KUBO_CONFIG:-}" |
  while read -r key value; do
    [ -z "$key" ] || ipfs config --json "$key" "$value"
  done

exec ipfs daemon
