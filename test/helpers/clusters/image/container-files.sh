#!/bin/bash
# container-files.sh PROJECT NODE image: installs the image, once for all containers.
# container-files.sh PROJECT NODE container NUMBER HOSTS: builds the file system and the network of one container.
# Both run in namespaces whose /run is in memory, so nothing is written to this machine. Its /usr and /etc take the place of node:24-slim.
set -euo pipefail
project=$1 node=$2
image=/run/image
package=/opt/brokerbench/node_modules/brokerbench

# mount_system LAYERS [IMAGE]: this machine's system folders, below the changes of IMAGE. New changes go to LAYERS.
mount_system() {
  for folder in usr etc bin sbin lib lib64; do
    if [[ -L /$folder ]]; then
      [[ -L $root/$folder ]] || cp -P "/$folder" "$root"
    elif [[ -d /$folder ]]; then
      mkdir -p "$root/$folder" "$1/$folder"/{upper,work}
      mount -t overlay overlay -o "lowerdir=${2:+$2/$folder/upper:}/$folder,upperdir=$1/$folder/upper,workdir=$1/$folder/work" "$root/$folder"
    fi
  done
}

# lend SOURCE TARGET: a file or folder of this machine, read-only.
lend() {
  if [[ -d $1 ]]; then mkdir -p "$root$2"; else rm -f "$root$2" && install -D /dev/null "$root$2"; fi
  mount --bind -o ro "$1" "$root$2"
}

lend_programs() {
  lend /dev/null /dev/null
  lend /dev/urandom /dev/urandom
  lend "$node" /usr/local/bin/node
  # Takes the place of `npm install` of the packed package.
  for part in package.json out/main out/renderer node_modules; do lend "$project/$part" "$package/$part"; done
}

build_image() {
  root=$image/root
  mkdir -p "$root"/{dev,proc,home,opt,var/log,tmp}
  chmod 1777 "$root/tmp"
  ln -s /proc/self/fd "$root/dev/fd"
  mount_system "$image"
  lend_programs
  install -D -m 755 -t "$root$package/src-main/setup" "$project"/src-main/setup/*.mjs
  cp -r "$project/src-main/setup/entries" "$root$package/src-main/setup"
  lend "$project/packaging/image" /tmp/image
  chroot "$root" /usr/bin/env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin bash /tmp/image/install.sh
}

create_container() {
  local number=$1 hosts=$2
  root=/run/host/$number/root
  mkdir "/run/host/$number"
  cp -a "$image/root" "$root"
  mount_system "/run/host/$number" "$image"
  lend_programs

  rm -f "$root"/etc/{hosts,resolv.conf}
  printf '%s' "$hosts" > "$root/etc/hosts"
  ip netns add "container$number"
  ip link add name "veth$number" type veth peer name eth0 netns "container$number"
  ip link set dev "veth$number" master bridge0 up
  ip -n "container$number" address add "172.18.0.$number/24" dev eth0
  ip -n "container$number" link set dev eth0 up
  ip -n "container$number" link set dev lo up
}

if [[ $3 == image ]]; then build_image; else create_container "$4" "$5"; fi
