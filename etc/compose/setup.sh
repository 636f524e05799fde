#!/bin/sh
# Generates the files of the servers $@ and of the agent in ./site, unless it exists, and copies them to their volumes.
set -eu
umask 077

secret() { od -An -N32 -tx1 /dev/urandom | tr -d ' \n'; }

if [ ! -d site ]; then
  rm -rf new
  export PINFOLD_PROFILES=/dev/shm/profiles.yaml
  if [ $# = 1 ]; then
    mkdir -p new/agent
    pinfold init "$1" --config "new/$1/pinfold.yaml" >/dev/null
    mv "new/$1/authority.key" new/
    cp "new/$1/authority.pem" new/agent/
    secret | tee new/agent/join.token >"new/$1/join.token"
  else
    members=
    for name; do members=$members,$name=$name; done
    pinfold cluster init --to new "${members#,}" --name localhost --name 127.0.0.1 >/dev/null
  fi
  echo "bearer:$(secret)" >new/kubo.token
  echo "$*" >new/servers
  sync -f new
  mv new site
fi

if [ "$(cat site/servers)" != "$*" ]; then
  echo "the volumes belong to the servers \"$(cat site/servers)\": use the same Compose files, or another project name" >&2
  exit 1
fi

# Running servers read these files, so unchanged ones are left alone.
for name in agent "$@"; do
  install --compare -o 999 -g 999 -m 600 "site/$name"/* site/kubo.token "/volumes/$name/"
done
for name in ipfs agent "$@"; do chown 999:999 "/volumes/$name"; done
