/**
 * A failure to inject into a cluster, such as `{ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', count: 3 }`.
 * The field names are the same in tests, the CLI, the HTTP API and the UI. `client`, `group`, `topic`, `api` and `broker`
 * select what it affects, one other field says what happens, and `for` and `count` limit how long it lasts.
 */
export interface Fault {
  /** A `client.id`. `*` is a wildcard. */
  readonly client?: string
  /** A group id. Selects the requests that name this group, and the other requests of its members. */
  readonly group?: string
  readonly topic?: string
  /** Kafka's name, such as `Produce`. */
  readonly api?: string
  readonly broker?: number

  /** Delays responses, for example by `200ms`. With `disk`, `follower` or `registry`, it sets how slow they are. */
  readonly delay?: string
  /** Kafka's name of an error that `api` can have, such as `NOT_ENOUGH_REPLICAS`. */
  readonly error?: string
  /** With `error`: the request is applied anyway. This is meant for errors after which Kafka too may have applied it. */
  readonly applied?: boolean
  /** Closes the connection before or after the request is applied. */
  readonly lose?: 'request' | 'response'
  /** The connection stays open, but its requests are no longer applied or answered. */
  readonly silent?: boolean
  /** Produced records are written twice, so that every consumer gets them twice. */
  readonly duplicate?: boolean

  readonly disk?: 'slow' | 'full'
  /** The brokers that `broker` is partitioned from. Clients can still reach all of them. */
  readonly cut?: readonly number[] | 'all'
  /** The broker freezes, as in a long garbage collection. */
  readonly pause?: boolean
  /** The broker crashes, without a controlled shutdown. */
  readonly kill?: boolean
  /** A controlled shutdown: the broker first hands its partitions over. */
  readonly stop?: boolean
  readonly follower?: 'slow'
  /** A group id: another broker becomes its coordinator. */
  readonly coordinator?: string
  /** The schema registry responds with this HTTP status, or slowly. */
  readonly registry?: number | 'slow'

  /** A secured cluster presents a certificate that clients must reject, and closes their connections. */
  readonly certificate?: 'expired' | 'wrong-host'
  /** The password of `user` is rejected, and the user's connections are closed. */
  readonly password?: 'changed'
  /** Kafka's name of an operation, such as `WRITE`, that `user` is denied on `resource`. */
  readonly deny?: string
  readonly user?: string
  /** Such as `TOPIC:orders` or `GROUP:*`. */
  readonly resource?: string

  /** Such as `5s`. The default is 5 minutes, the maximum one hour. */
  readonly for?: string
  /** The fault ends after this many hits, counted across the cluster. */
  readonly count?: number
}

/** Each kind is a field name. `delay` comes last, because other kinds also use it as an option. */
export const faultKinds = [
  'error',
  'lose',
  'silent',
  'duplicate',
  'disk',
  'cut',
  'pause',
  'kill',
  'stop',
  'follower',
  'coordinator',
  'registry',
  'certificate',
  'password',
  'deny',
  'delay',
] as const
export type FaultKind = (typeof faultKinds)[number]

export const kindOf = (fault: Fault): FaultKind => faultKinds.find(kind => fault[kind] !== undefined) ?? 'delay'

/** Whether the fault affects only what the selected clients see. A proxy supports only such faults. */
export const touchesOnlyClients = (fault: Fault): boolean => ['delay', 'error', 'lose', 'silent'].includes(kindOf(fault))

/** Security faults need a secured cluster, and only one can be active at a time. */
export const isSecurityFault = (fault: Fault): boolean => ['certificate', 'password', 'deny'].includes(kindOf(fault))

/** Returns the permission that `deny` removes, in the terms of Kafka's tools. A `user` with a colon is a full principal. */
export function deniedPermission({ deny = '', user = '', resource = '' }: Fault) {
  const [resourceType = '', ...name] = resource.split(':')
  return { principal: user.includes(':') ? user : `User:${user}`, operation: deny, resourceType, resource: name.join(':') }
}

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, min: 60_000, h: 3_600_000 }

/** Returns NaN unless the text is a number with a unit. */
export function parseFaultTimeMs(text: string): number {
  const [, amount, unit = ''] = /^(\d+(?:\.\d+)?) ?(ms|s|m|min|h)$/.exec(text) ?? []
  return Number(amount) * (unitsMs[unit] ?? Number.NaN)
}

export const faultMaxMs = 3_600_000
export const faultDurationMs = (fault: Fault): number => parseFaultTimeMs(fault.for ?? '5m')
export const delayMsOf = (fault: Fault): number => parseFaultTimeMs(fault.delay ?? '0s')

/** A fault that cannot be added. The message says why, and what to write instead. */
export class FaultRefused extends Error {
  override readonly name = 'FaultRefused'
  /** The field of the fault that is wrong, if one can be singled out. */
  readonly field: string | undefined

  constructor(message: string, options: { readonly field?: string | undefined; readonly cause?: unknown } = {}) {
    super(message, options)
    this.field = options.field
  }
}

/** The client id of the producer that feeds records into the cluster during a test scenario. */
export const feedingClient = 'brokerbench-scenario'

/** The client ids of inter-broker connections, the app and the schema registry. */
const ownClientId =
  /^(broker-\d+-(fetcher-\d+|coordinator|share[a-z-]*|to-controller|txn-marker-sender)|raft-client-\d+|brokerbench(-.*)?|schema-registry)$/
/** Matches the `client` patterns that explicitly name one of those clients. */
const ownClientPrefix = /^(broker-|raft-client-|brokerbench|schema-registry)/

/** Whether a fault's `client` pattern matches a client id. Our own clients match only patterns that start with their name. */
export function matchesClient(pattern: string | undefined, clientId: string): boolean {
  if (ownClientId.test(clientId) && !ownClientPrefix.test(pattern ?? '')) return false
  return pattern === undefined || matchesGlob(pattern, clientId)
}

/** Matches a glob pattern in which `*` is the only wildcard. */
function matchesGlob(pattern: string, text: string): boolean {
  const [prefix = '', ...middlePieces] = pattern.split('*')
  const suffix = middlePieces.pop()
  if (suffix === undefined) return text === pattern
  if (!text.startsWith(prefix)) return false
  let matchedLength = prefix.length
  for (const piece of middlePieces) {
    const pieceAt = text.indexOf(piece, matchedLength)
    if (pieceAt < 0) return false
    matchedLength = pieceAt + piece.length
  }
  return text.length - suffix.length >= matchedLength && text.endsWith(suffix)
}
