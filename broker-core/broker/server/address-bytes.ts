// Converts client addresses between text and bytes. A broker that forwards a request to the controller sends the client's address as bytes
// in the Envelope, and ACLs compare hosts as text. An IPv6 address has no brackets here, and may end with a zone, as in `fe80::1%eth0`.
const ipv6GroupCount = 8

/** Removes the port, and the prefix in `::ffff:127.0.0.1`, which is how a listener on `::` sees an IPv4 client. */
const extractHost = (address: string): string => address.replace(/:[^:]*$/, '').replace(/^::ffff:(?=\d+\.)/i, '')

/** Returns the bytes of `127.0.0.1:9092` or `::1:9092`, without port and zone. Anything but an IP address becomes 0.0.0.0. */
export const addressBytes = (address: string): Uint8Array => parseHost(extractHost(address).replace(/%.*/, ''))

function parseHost(host: string): Uint8Array {
  const isIpv4 = /^\d+(\.\d+){3}$/.test(host)
  if (isIpv4) return Uint8Array.from(host.split('.'), Number)
  const isIpv6 = /^[\da-f:]+$/i.test(host)
  if (!isIpv6) return new Uint8Array(4)
  // `::` stands for as many groups of zeros as it takes to reach eight groups.
  const [before = '', after] = host.split('::')
  const parseGroups = (text: string | undefined) => (text ? text.split(':').map(group => Number.parseInt(group, 16)) : [])
  const leading = parseGroups(before)
  const trailing = parseGroups(after)
  const zeros = Array.from({ length: Math.max(0, ipv6GroupCount - leading.length - trailing.length) }, () => 0)
  const groups = [...leading, ...zeros, ...trailing]
  return Uint8Array.from(groups.slice(0, ipv6GroupCount).flatMap(group => [group >> 8, group & 0xff]))
}

/** Java, and so Kafka, writes all eight groups of an IPv6 address: `0:0:0:0:0:0:0:1`, not `::1`. */
function formatHost(bytes: Uint8Array): string {
  if (bytes.length !== 16) return bytes.join('.')
  const groups = Array.from({ length: ipv6GroupCount }, (_, at) => ((bytes[at * 2] ?? 0) << 8) | (bytes[at * 2 + 1] ?? 0))
  return groups.map(group => group.toString(16)).join(':')
}

/** The address of these bytes, with the port 0 because it is not known. */
export const addressText = (bytes: Uint8Array): string => `${formatHost(bytes)}:0`

/** Matches hex digits with at least one colon, up to the zone or the end. */
const ipv6WithoutZone = /^[\da-f]*:[\da-f:]*(?=%|$)/i

/** Expands an IPv6 address to all eight groups, as Kafka does. Any other host stays as it is. */
export const kafkaHost = (host: string): string => host.replace(ipv6WithoutZone, ipv6 => formatHost(parseHost(ipv6)))

/** The host of a client's `host:port`, in the form with which Kafka compares the hosts of ACLs. */
export const hostOf = (address: string): string => kafkaHost(extractHost(address))
