// Since version 15, macOS needs the user's permission for a connection to the local network (Apple's TN3179). A blocked connection
// fails with EHOSTUNREACH, as one to a host that is switched off does, so the permission can only be named as a possible cause.
import { BlockList, isIP } from 'node:net'
import os from 'node:os'

/** The permission does not apply to a VPN. */
const vpnInterfacePattern = /^(utun|ipsec|ppp)\d/

/** Returns advice for a host to which there was no route, or undefined if the permission does not apply to that host. */
export function findLocalNetworkHint(host: string): string | undefined {
  if (os.platform() !== 'darwin' || !isOnLocalNetwork(host)) return undefined
  return 'macOS may be blocking access to the local network: allow Brokerbench, or the terminal or editor that started it, in System Settings > Privacy & Security > Local Network'
}

/** A private address is not enough: one behind a router or a VPN needs no permission. */
function isOnLocalNetwork(host: string): boolean {
  if (isIP(host) === 0) return /\.local\.?$/i.test(host)
  const subnets = new BlockList()
  for (const [name, addresses = []] of Object.entries(os.networkInterfaces())) {
    if (vpnInterfacePattern.test(name)) continue
    for (const { address, cidr, internal } of addresses)
      if (!internal && cidr !== null) subnets.addSubnet(address, Number(cidr.split('/')[1]), getFamily(address))
  }
  return subnets.check(host, getFamily(host))
}

const getFamily = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4')
