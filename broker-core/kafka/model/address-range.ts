/** A range of IP addresses in CIDR notation, such as `10.0.0.0/8`. The host of an ACL can be such a range (KIP-1276). */
interface AddressRange {
  /** 32 for IPv4, 128 for IPv6. */
  readonly addressBits: number
  readonly address: bigint
  readonly prefixBits: number
}

export const isRangeText = (host: string): boolean => host.includes('/')

/** Whether `10.0.0.0/8` or `2001:db8::/32` is well-formed. */
export const isValidRange = (text: string): boolean => isRangeText(text) && parseRange(text) !== undefined

/** Whether an address, or all of another range, lies in the range. IPv4 and IPv6 never match each other, nor does malformed text. */
export function rangeContains(range: string, addressOrRange: string): boolean {
  const outer = parseRange(range)
  const inner = parseRange(addressOrRange)
  if (outer === undefined || inner?.addressBits !== outer.addressBits || inner.prefixBits < outer.prefixBits) return false
  const ignoredBits = BigInt(outer.addressBits - outer.prefixBits)
  return outer.address >> ignoredBits === inner.address >> ignoredBits
}

/** Parses `address/prefixBits`. A plain address is a range that contains only itself. Returns undefined for malformed text. */
function parseRange(text: string): AddressRange | undefined {
  const [, host, prefix] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? []
  if (host === undefined) return undefined
  const addressBits = host.includes(':') ? 128 : 32
  const address = addressBits === 32 ? parseIpv4(host) : parseIpv6(host)
  const prefixBits = Number(prefix ?? addressBits)
  return address === undefined || prefixBits > addressBits ? undefined : { addressBits, address, prefixBits }
}

function parseIpv4(text: string): bigint | undefined {
  const parts = /^\d{1,3}(\.\d{1,3}){3}$/.test(text) ? text.split('.').map(BigInt) : undefined
  return parts?.every(part => part <= 255n) ? parts.reduce((all, part) => (all << 8n) | part) : undefined
}

/** Like Java, accepts `[::1]`, `fe80::1%eth0` and `64:ff9b::10.0.0.1`. Rejects `::ffff:…`, because such clients count as IPv4. */
function parseIpv6(text: string): bigint | undefined {
  const withoutBrackets = text.replace(/^\[(.*)\]$/, '$1')
  const withoutZone = withoutBrackets.replace(/%.+$/, '')
  const trailingIpv4 = /(?<=:)[\d.]+\.\d+$/
  const groups = splitIntoGroups(withoutZone.replace(trailingIpv4, ipv4ToHexGroups))
  if (groups?.length !== 8 || !groups.every(group => /^[\da-f]{1,4}$/i.test(group))) return undefined
  const address = BigInt(`0x${groups.map(group => group.padStart(4, '0')).join('')}`)
  const isIpv4Mapped = address >> 32n === 0xffffn
  return isIpv4Mapped ? undefined : address
}

/** Converts `10.0.0.1` to `a00:1`. Malformed text stays as it is. */
function ipv4ToHexGroups(ipv4: string): string {
  const address = parseIpv4(ipv4)
  return address === undefined ? ipv4 : `${(address >> 16n).toString(16)}:${(address & 0xffffn).toString(16)}`
}

/** Splits at the colons, and writes out the zeros that `::` stands for. Undefined if `::` occurs twice, or stands for no group. */
function splitIntoGroups(text: string): string[] | undefined {
  const [before = [], after, ...more] = text.split('::').map(half => (half === '' ? [] : half.split(':')))
  if (after === undefined) return before
  const zeroCount = 8 - before.length - after.length
  return more.length > 0 || zeroCount < 1 ? undefined : [...before, ...Array.from({ length: zeroCount }, () => '0'), ...after]
}
