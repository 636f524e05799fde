# shellcheck shell=bash
# Sourced by ./pinfold and etc/packages/build. Without these functions, Java unpacks native libraries into /tmp at every start,
# and cannot load them if it is mounted noexec.
#
# extract_native ARCHITECTURE JAR DIRECTORY   copies the Linux library of a jar into a directory
# strip_native JAR                            removes the libraries of all platforms from a jar
# prepare_native FOLDER                       extracts the libraries of a build in a checkout, unless they are current

readonly NATIVE_JARS=(rocksdbjni zstd-jni jffi duckdb_jdbc ratis-thirdparty-misc)

extract_native() (
  local scratch entries pattern
  case "$1" in
    x86_64) pattern='rocksdbjni-linux64\.so|^linux/amd64/.*\.so|x86_64-Linux/.*\.so|so_linux_amd64|netty_.*(linux|epoll)_x86_64\.so' ;;
    aarch64) pattern='rocksdbjni-linux-aarch64\.so|^linux/aarch64/.*\.so|aarch64-Linux/.*\.so|so_linux_arm64|netty_.*(linux|epoll)_aarch_64\.so' ;;
    *) exit 0 ;;
  esac
  mapfile -t entries < <("$JAVA_HOME/bin/jar" --list --file "$2" | grep -E "($pattern)\$")
  [ ${#entries[@]} -gt 0 ] || exit 0
  scratch=$(mktemp -d "$3/.extract-XXXXXX")
  cd "$scratch" && "$JAVA_HOME/bin/jar" --extract --file "$2" "${entries[@]}" && chmod 644 "${entries[@]}" &&
    mv -f "${entries[@]}" "$3/" && rm -rf "$scratch"
)

strip_native() (
  local scratch entries
  mapfile -t entries < <("$JAVA_HOME/bin/jar" --list --file "$1" | grep -vE '/$|\.(so|dll|jnilib|dylib|a)$|\.so_')
  scratch=$(mktemp -d "$1.XXXXXX")
  mkdir "$scratch/classes" && printf '"%s"\n' "${entries[@]}" >"$scratch/list" && cd "$scratch/classes" &&
    "$JAVA_HOME/bin/jar" --extract --file "$1" @../list && "$JAVA_HOME/bin/jar" --create --no-manifest --file ../new.jar . &&
    chmod 644 ../new.jar && mv -f ../new.jar "$1" && rm -rf "$scratch"
)

# A stamp has the modification time of its jar.
has_current_native() {
  local name library
  for name in "${NATIVE_JARS[@]}"; do
    for library in "$1/lib/$name"-*.jar; do
      [ "$1/native/${library##*/}.stamp" -ot "$library" ] || [ "$1/native/${library##*/}.stamp" -nt "$library" ] || continue
      return 1
    done
  done
}

prepare_native() {
  local name library
  if has_current_native "$1"; then return; fi
  rm -rf "$1/native" && mkdir -m 755 "$1/native"
  for name in "${NATIVE_JARS[@]}"; do
    for library in "$1/lib/$name"-*.jar; do
      if [ "$name" = duckdb_jdbc ]; then
        # DuckDB prefers the library in its jar, and otherwise finds the one beside it.
        extract_native "$(uname -m)" "$library" "$1/lib"
        if compgen -G "$1/lib/libduckdb_java.so_*" >/dev/null; then strip_native "$library"; fi
      else
        extract_native "$(uname -m)" "$library" "$1/native"
      fi
      touch -r "$library" "$1/native/${library##*/}.stamp"
    done
  done
}
