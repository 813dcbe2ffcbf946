import { lookup, type LookupAddress } from 'node:dns'
import dns from 'node:dns/promises'
import type { LookupFunction } from 'node:net'
import { setNewest } from '../../../base/newest-entries.ts'

const hostsMax = 1_000

/** The address of each host that answered last. Beyond the limit, the oldest host is dropped. */
const answered = new Map<string, string>()

export function noteAnswer(host: string, address: string | undefined): void {
  if (address === undefined || address === host) return
  setNewest(answered, host, address, hostsMax)
}

/**
 * Puts the last working address first, so that only the first connection waits for an address that leads nowhere, as IPv6 does in
 * many networks.
 */
export const answeredFirst = (host: string, addresses: readonly LookupAddress[]): LookupAddress[] =>
  [...addresses].sort((one, other) => Number(other.address === answered.get(host)) - Number(one.address === answered.get(host)))

/**
 * The name of the address that connections to `host` are using, which matters for an alias of several hosts. As in Java, the name counts
 * only if it resolves to that address again. Undefined if there is no such name.
 */
export async function findCanonicalName(host: string): Promise<string | undefined> {
  try {
    const address = answeredFirst(host, await dns.lookup(host, { all: true }))[0]?.address ?? ''
    const { hostname } = await dns.lookupService(address, 0)
    return (await dns.lookup(hostname, { all: true })).some(it => it.address === address) ? hostname : undefined
  } catch {
    return undefined
  }
}

const lookUp: LookupFunction = (host, options, done) =>
  lookup(host, { ...options, all: true }, (error, found) => {
    if (error !== null) return done(error, [])
    const addresses = answeredFirst(host, found)
    const [first] = addresses
    return options.all === true ? done(null, addresses) : done(null, first?.address ?? '', first?.family)
  })

/**
 * How the addresses of a host are tried in turn. Each gets a fifth of the time, the last one the rest. Node's default of 250 ms
 * is too short for a distant broker, and would give up the connection itself.
 */
export const addressTrials = (timeoutMs: number) => ({
  autoSelectFamilyAttemptTimeout: Math.max(Math.floor(timeoutMs / 5), 250),
  lookup: lookUp,
})
