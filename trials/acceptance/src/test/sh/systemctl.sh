#!/bin/bash
# Runs the package's units on a test machine, which cannot boot systemd. It applies their user, umask, environment and state
# directories, and waits for their readiness notice. It does not apply their sandbox, and restarts nothing by itself.
set -euo pipefail

setting() { sed -n "s/^$2=-\?//p" "/usr/lib/systemd/system/$1.service"; }

is_active() { [ -e "/run/$1.pid" ] && grep -qs '^State:.[^Z]' "/proc/$(<"/run/$1.pid")/status"; }

stop() {
  if is_active "$1"; then kill "$(<"/run/$1.pid")"; fi
  while is_active "$1"; do sleep 0.1; done
}

start() {
  local user name value variables=() receiver
  if is_active "$1"; then return; fi
  user=$(setting "$1" User)
  for name in $(setting "$1" StateDirectory); do
    install -d -o "$user" -g "$user" -m "$(setting "$1" StateDirectoryMode)" "/var/lib/$name"
    variables=("STATE_DIRECTORY=/var/lib/$name")
  done
  while IFS='=' read -r name value; do variables+=("$name=$value"); done < <(
    setting "$1" Environment
    grep -hs '^[A-Z]' "$(setting "$1" EnvironmentFile)"
  )
  perl -MSocket -e 'socket S, AF_UNIX, SOCK_DGRAM, 0; bind S, pack_sockaddr_un "\0$ARGV[0]" or die $!; recv S, $_, 99, 0' "$1" &
  receiver=$!
  env -i PATH=/usr/bin:/bin NOTIFY_SOCKET="@$1" "${variables[@]}" setsid setpriv --reuid "$user" --regid "$user" --init-groups \
    sh -c "cd /; umask $(setting "$1" UMask); exec $(setting "$1" ExecStart)" </dev/null >>"/var/log/units/$1.log" 2>&1 &
  echo $! >"/run/$1.pid"
  while [ -e "/proc/$receiver" ]; do
    if ! is_active "$1"; then
      kill "$receiver"
      tail "/var/log/units/$1.log"
      exit 1
    fi
    sleep 0.1
  done
}

command=$1
shift
for unit in "$@"; do
  case $command:$unit in
    *:--now) ;;
    start:* | enable:*) start "$unit" ;;
    stop:* | disable:*) stop "$unit" ;;
    restart:*) stop "$unit" && start "$unit" ;;
    try-restart:*) if is_active "$unit"; then stop "$unit" && start "$unit"; fi ;;
    *) echo "unsupported: systemctl $command" >&2 && exit 1 ;;
  esac
done
