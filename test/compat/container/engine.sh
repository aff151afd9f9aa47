#!/usr/bin/env bash
# A container engine for a Debian machine that has no Docker and can pull no image. It needs root and micromamba.
#   engine.sh install             installs Podman with apt, and everything else in $OTTLA_ENGINE_DIR (~/.cache/ottla-engine)
#   engine.sh is-installed        reports through its exit code whether this user can run the engine
#   engine.sh build FOLDER TAG…   builds FOLDER's Dockerfile, on a local stand-in for node:26-slim
#   engine.sh run COMMAND…        runs COMMAND in a network namespace of its own, in which podman, docker-compose and Testcontainers work
set -euo pipefail
state=${OTTLA_ENGINE_DIR:-$HOME/.cache/ottla-engine}
export CONTAINERS_CONF=$state/containers.conf CONTAINERS_STORAGE_CONF=$state/storage.conf PATH=$state/bin:$PATH

install_engine() {
  rm -rf "$state/base" "$state/conda"
  mkdir -p "$state/bin"
  apt-get update -q
  apt-get -o DPkg::Lock::Timeout=300 install -y -q --no-install-recommends podman runc netavark aardvark-dns iptables iproute2 debootstrap catatonit
  # crun refuses hybrid cgroups, and Podman's default limits exceed the machine's.
  cat >"$CONTAINERS_CONF" <<CONF
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[network]
network_backend = "netavark"
network_config_dir = "$state/networks"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
pull_policy = "never"
CONF
  printf '[storage]\ndriver = "overlay"\ngraphroot = "%s"\nrunroot = "%s"\n' "$state/store" "$state/run" >"$CONTAINERS_STORAGE_CONF"
  micromamba create -q -y -p "$state/conda/compose" -c conda-forge docker-compose
  ln -sf "$(find "$state/conda/compose" -type f -name docker-compose -print -quit)" "$state/bin/"

  # Like node:26-slim, the stand-in is a minimal Debian with Node.js and the user `node`.
  debootstrap --variant=minbase bookworm "$state/base"
  micromamba create -q -y -p "$state/conda/node" --relocate-prefix /opt/node -c conda-forge nodejs=26
  cp -a "$state/conda/node" "$state/base/opt/node"
  ln -s /opt/node/bin/{node,npm,npx} "$state/base/usr/local/bin/"
  chroot "$state/base" useradd -m -u 1000 node
  tar -C "$state/base" --exclude='*.deb' -c . |
    podman import -q --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' - docker.io/library/node:26-slim
  touch "$state/installed"
}

build() {
  local folder=$1 trust=() certificates=${npm_config_cafile:-${NODE_EXTRA_CA_CERTS:-}}
  shift
  if [ -n "$certificates" ]; then
    echo 'cafile=/run/ca.pem' >"$state/npmrc"
    trust=(-v "$certificates:/run/ca.pem:ro" -v "$state/npmrc:/root/.npmrc:ro")
  fi
  podman build --format docker --pull-never --network host --ulimit nofile=4096:4096 --ulimit nproc=4096:4096 "${trust[@]}" "${@/#/--tag=}" "$folder"
}

# Podman leaves health checks to systemd, which does not run here. Their interval is therefore not the declared one.
check_health() {
  while sleep 2; do
    for container in $(podman ps -q); do podman healthcheck run "$container" || true; done
  done
}

run_in_namespace() {
  ip link set lo up
  # A bridge's MAC address can change when a container starts. Without a gratuitous ARP, the others lose the gateway and its DNS.
  echo 1 >/proc/sys/net/ipv4/conf/all/arp_notify
  export DOCKER_HOST=unix://$state/api.sock
  export TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_CHECKS_DISABLE=true TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1 TESTCONTAINERS_CONNECTION_MODE=docker_host
  rm -f "$state/api.sock"
  podman system service --time 0 "$DOCKER_HOST" >"$state/service.log" 2>&1 &
  check_health >/dev/null 2>&1 &
  trap 'kill $(jobs -p); { podman rm -af -t 1; podman volume prune -f; podman network prune -f; } >/dev/null 2>&1 || true' EXIT
  for _ in $(seq 100); do [ -S "$state/api.sock" ] || sleep 0.2; done
  "$@"
}

is_installed() {
  [ -f "$state/installed" ] && [ "$EUID" -eq 0 ] && command -v podman >/dev/null
}

case ${1:-} in
  install) is_installed || install_engine ;;
  is-installed) is_installed ;;
  build) build "${@:2}" ;;
  run) exec flock -o "$state/lock" unshare -n bash "$0" in-namespace "${@:2}" ;;
  in-namespace) run_in_namespace "${@:2}" ;;
  *) sed -n '2,6s/^# //p' "$0"; exit 2 ;;
esac
