// Tracks which clients a broker has authenticated ("signed in") or rejected, so that the user can see how applications react to a security
// change, or to an injected security fault such as an expired certificate. It keeps three kinds of data:
// - For each client, its last authentication and its last rejection (a "refusal").
// - The TLS handshakes that clients have abandoned, which may mean that they distrust the broker's certificate.
// - The periods in which handshakes succeeded. Later, an abandoned handshake is taken to be harmless if its address got past TLS on any
//   broker at about the same time.
import type { Client, ClientTracker } from './clients.ts'
import { ActivityTable, truncateText } from './activity-table.ts'

/** The authentication and authorization results of a client. A client is identified by its address, client id and user. */
export interface ClientAccess {
  /** The client's address, without a port. */
  readonly host: string
  /** Empty, like `user`, if the client was rejected before it sent one. */
  readonly clientId: string
  readonly user: string
  /** The number of open, authenticated connections. */
  readonly connections: number
  readonly lastSignInMs: number | null
  /** When the client first authenticated again after the most recent fault started. Only for clients that were connected then. */
  readonly backAtMs: number | null
  readonly refusal: ClientRefusal | null
}

/** The most recent rejection of a client, with the total count. */
export interface ClientRefusal {
  /** Whether authentication or authorization failed. */
  readonly step: 'sign-in' | 'permission'
  /** Empty for an authorization failure. */
  readonly listener: string
  readonly reason: string
  readonly count: number
  readonly firstMs: number
  readonly lastMs: number
}

/**
 * Connections from one address that were closed during the TLS handshake without an alert, counted per second. Healthy clients do this
 * too when another broker responds first, so a single broker cannot tell whether the client rejected its certificate.
 */
export interface AbandonedHandshakes extends Pick<ClientRefusal, 'listener' | 'reason' | 'count' | 'firstMs' | 'lastMs'> {
  readonly host: string
}

export interface AccessActivity {
  readonly clients: readonly ClientAccess[]
  readonly abandoned: readonly AbandonedHandshakes[]
  /** The periods in which clients got past the TLS handshake, oldest first. */
  readonly reached: readonly HandshakePeriod[]
}

/** A period in which clients got past the TLS handshake. */
interface HandshakePeriod {
  /** Null if the period was merged from several, and so stands for any address. */
  readonly host: string | null
  readonly firstMs: number
  readonly lastMs: number
}

type ClientNames = Pick<ClientAccess, 'host' | 'clientId' | 'user'>
type Mutable<Row> = { -readonly [Field in keyof Row]: Row[Field] }

const rowsMax = 200
const reasonCharsMax = 400
const secondMs = 1_000

interface Authentication {
  lastMs: number
  /** Whether the client had already authenticated before the last reset (`beginAgain`), and so is expected to come back. */
  predatesReset: boolean
  /** When such a client first authenticated after the reset. Null for all others. */
  backAtMs: number | null
}

export class AuthenticationTracker {
  readonly #clients: ClientTracker
  readonly #rejections = new ActivityTable<{ readonly names: ClientNames; refusal: ClientRefusal; lastMs: number }>(rowsMax)
  readonly #abandoned = new ActivityTable<Mutable<AbandonedHandshakes>>(rowsMax)
  #handshakePeriods: HandshakePeriod[] = []
  readonly #authentications = new WeakMap<Client, Authentication>()

  constructor(clients: ClientTracker) {
    this.#clients = clients
  }

  signedIn(client: Client, nowMs: number): void {
    const previous = this.#authentications.get(client)
    const predatesReset = previous?.predatesReset ?? false
    const backAtMs = predatesReset ? (previous?.backAtMs ?? nowMs) : null
    this.#authentications.set(client, { lastMs: nowMs, predatesReset, backAtMs })
    this.#noteHandshake(client.identity.host, nowMs)
  }

  refused({ host, clientId, user }: ClientNames, why: Pick<ClientRefusal, 'step' | 'listener' | 'reason'>, nowMs: number): void {
    const names = { host, clientId: truncateText(clientId), user: truncateText(user) }
    const reason = why.reason.slice(0, reasonCharsMax)
    const isAnonymous = clientId === '' && user === ''
    // Anonymous clients can be distinguished only by the reason.
    const key = JSON.stringify([names, isAnonymous ? reason : ''])
    // A client that has sent its id or user name got past the TLS handshake.
    if (why.step === 'sign-in' && !isAnonymous) this.#noteHandshake(host, nowMs)
    const existingRow = this.#rejections.get(key)
    const { count = 0, firstMs = nowMs } = existingRow?.refusal ?? {}
    const row = { names, lastMs: nowMs, refusal: { ...why, reason, count: count + 1, firstMs, lastMs: nowMs } }
    if (existingRow === undefined) this.#rejections.add(key, row)
    else Object.assign(existingRow, row)
  }

  abandoned(host: string, why: Pick<ClientRefusal, 'listener' | 'reason'>, nowMs: number): void {
    const second = Math.floor(nowMs / secondMs)
    const key = `${second} ${host} ${why.listener} ${why.reason}`
    const row = this.#abandoned.get(key) ?? this.#abandoned.add(key, { host, ...why, count: 0, firstMs: nowMs, lastMs: nowMs })
    row.count += 1
    row.lastMs = nowMs
  }

  /**
   * Resets the tracker, for example when a fault starts. Rejections are cleared. Connected clients are remembered, to see when they
   * authenticate again, and the others are forgotten. But if an earlier fault is still active, it may be keeping clients from connecting,
   * so all of them are remembered.
   */
  beginAgain(hasActiveFault = false): void {
    this.#rejections.clear()
    this.#abandoned.clear()
    this.#handshakePeriods = []
    for (const client of this.#clients.table.allRows()) {
      const authentication = this.#authentications.get(client)
      if (authentication === undefined) continue
      if (hasActiveFault || client.connections > 0)
        this.#authentications.set(client, { ...authentication, predatesReset: true, backAtMs: null })
      else this.#authentications.delete(client)
    }
  }

  /** A client that has been both authenticated and rejected has two rows here. They are merged later, with those of other brokers. */
  activity(): AccessActivity {
    const authenticated = this.#clients.table.allRows().flatMap(client => this.#describeIfAuthenticated(client) ?? [])
    const rejected = this.#rejections
      .allRows()
      .map(({ names, refusal }) => ({ ...names, connections: 0, lastSignInMs: null, backAtMs: null, refusal }))
    const abandoned = this.#abandoned.allRows().map(row => ({ ...row }))
    return { clients: [...authenticated, ...rejected], abandoned, reached: [...this.#handshakePeriods] }
  }

  #describeIfAuthenticated(client: Client): ClientAccess | undefined {
    const { host, clientId, user } = client.identity
    const { connections } = client
    const row = { host, clientId, user, connections }
    const authentication = this.#authentications.get(client)
    if (authentication !== undefined)
      return { ...row, lastSignInMs: authentication.lastMs, backAtMs: authentication.backAtMs, refusal: null }
    // A client can have a user but no recorded authentication, for example if it uses a client certificate instead of SASL.
    // The time at which it last connected is used instead.
    const isConnectedAsUser = user !== '' && connections > 0
    return isConnectedAsUser ? { ...row, lastSignInMs: findLastConnectMs(client), backAtMs: null, refusal: null } : undefined
  }

  /** Records a successful handshake. It extends the last period if that is of the same host and ended less than a second ago. */
  #noteHandshake(host: string, nowMs: number): void {
    const periods = this.#handshakePeriods
    const last = periods.at(-1)
    if (last?.host === host && nowMs - last.lastMs < secondMs) periods[periods.length - 1] = { ...last, lastMs: nowMs }
    else periods.push({ host, firstMs: nowMs, lastMs: nowMs })
    if (periods.length > rowsMax) mergeOldestTwo(periods)
  }
}

/**
 * Bounds the list by merging instead of dropping. The merged period covers more time and any address, so it can only make more abandoned
 * handshakes look harmless. Dropping a period could make a healthy client look as if it distrusted the certificate.
 */
function mergeOldestTwo(periods: HandshakePeriod[]): void {
  const [oldest, next] = periods
  if (oldest && next) periods.splice(0, 2, { host: null, firstMs: oldest.firstMs, lastMs: next.lastMs })
}

/** The counter `opened` has the client's opened connections, with the time of the last one. */
const findLastConnectMs = (client: Client): number => client.tallies.opened.count('all', client.lastMs).lastMs
