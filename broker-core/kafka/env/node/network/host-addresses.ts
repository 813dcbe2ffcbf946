// DNS lookups for hosts with several addresses. Remembers which address of a host last accepted a connection, and tries that one first.
import { lookup, type LookupAddress } from 'node:dns'
import dns from 'node:dns/promises'
import type { LookupFunction } from 'node:net'
import { setNewest } from '../../../base/newest-entries.ts'

const hostsMax = 1_000

/** Beyond `hostsMax` entries, the oldest host is dropped. */
const lastWorkingAddressByHost = new Map<string, string>()

/** Remembers the address at which a connection to `host` has succeeded. */
export function rememberWorkingAddress(host: string, address: string | undefined): void {
  if (address === undefined || address === host) return
  setNewest(lastWorkingAddressByHost, host, address, hostsMax)
}

/**
 * Puts the last working address first, so that only the first connection waits for an address that leads nowhere, as IPv6 does in
 * many networks.
 */
export const answeredFirst = (host: string, addresses: readonly LookupAddress[]): LookupAddress[] =>
  [...addresses].sort(
    (one, other) =>
      Number(other.address === lastWorkingAddressByHost.get(host)) - Number(one.address === lastWorkingAddressByHost.get(host)),
  )

/**
 * Returns the reverse DNS name of the address that connections to `host` use, which matters if `host` is an alias of several machines.
 * As in Java, the name counts only if it resolves to that address again. Returns undefined if there is no such name.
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

/** Like `dns.lookup`, but with the last working address first. */
const lookUpWorkingFirst: LookupFunction = (host, options, done) =>
  lookup(host, { ...options, all: true }, (error, found) => {
    if (error !== null) return done(error, [])
    const addresses = answeredFirst(host, found)
    const [first] = addresses
    return options.all === true ? done(null, addresses) : done(null, first?.address ?? '', first?.family)
  })

/**
 * Returns the options for `net.connect` that try a host's addresses in turn. Each gets a fifth of the timeout, and the last one gets
 * the rest. Node's default of 250 ms per address is too short for a distant broker, and would abandon a connection that was about to
 * succeed.
 */
export const addressFallbackOptions = (timeoutMs: number) => ({
  autoSelectFamilyAttemptTimeout: Math.max(Math.floor(timeoutMs / 5), 250),
  lookup: lookUpWorkingFirst,
})
