# Sourced by scripts that download Debian packages for another release or architecture without changing the state of the
# system's package manager.
#
# debian_mirror    prints the machine's Debian mirror, or nothing if it has none
# use_debian FOLDER RELEASE [ARCHITECTURE]
#                  points apt-get and apt-cache, in the calling shell only, at that release, with their state in FOLDER

sources_of_packages() {
  cat /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources 2>/dev/null |
    sed -nE 's/^URIs:[[:space:]]*([^[:space:]]+).*/\1/p; s/^deb[[:space:]]+(\[[^]]*\][[:space:]]+)?([^[:space:]]+).*/\2/p'
}

debian_mirror() { sources_of_packages | grep -E '/debian/?$' | head -n 1; }

use_debian() {
  local folder=$1 release=$2 architecture=${3:-$(dpkg --print-architecture)} options security
  local keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  mkdir -p "$folder"/{lists,cache}/partial
  : >"$folder/status"
  options=arch=$architecture
  [ ! -r "$keyring" ] || options+=" signed-by=$keyring"
  echo "deb [$options] $(debian_mirror) $release main contrib" >"$folder/sources.list"
  security=$(sources_of_packages | grep -E '/debian-security/?$' | head -n 1)
  [ -z "$security" ] || echo "deb [$options] $security $release-security main" >>"$folder/sources.list"
  cat >"$folder/conf" <<CONF
APT::Architecture "$architecture";
APT::Architectures { "$architecture"; };
APT::Sandbox::User "root";
Dir::State::Lists "$folder/lists";
Dir::State::status "$folder/status";
Dir::Cache "$folder/cache";
Dir::Etc::SourceList "$folder/sources.list";
Dir::Etc::SourceParts "-";
Acquire::Languages "none";
Acquire::Retries "3";
CONF
  export APT_CONFIG=$folder/conf
  apt-get update -q
}
