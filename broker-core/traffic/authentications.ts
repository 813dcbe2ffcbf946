// Tracks which clients a broker has authenticated ("signed in") or rejected, so that the user can see how applications react to a security
// change, or to an injected security fault such as an expired certificate.
import type { Client, ClientTracker } from './clients.ts'
import { ActivityTable, truncateText } from './activity-table.ts'

/** The authentication and authorization results of a client. Rows with the same address, client id and user are merged. */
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

interface Authentication {
  lastMs: number
  /** Whether the client was already authenticated at the last reset (`beginAgain`). */
  wasThereBefore: boolean
  /** When such a client first authenticated again. */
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
    const { wasThereBefore = false, backAtMs = null } = this.#authentications.get(client) ?? {}
    this.#authentications.set(client, { lastMs: nowMs, wasThereBefore, backAtMs: wasThereBefore ? (backAtMs ?? nowMs) : null })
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
    const key = `${Math.floor(nowMs / 1_000)} ${host} ${why.listener} ${why.reason}`
    const row = this.#abandoned.get(key) ?? this.#abandoned.add(key, { host, ...why, count: 0, firstMs: nowMs, lastMs: nowMs })
    row.count += 1
    row.lastMs = nowMs
  }

  /**
   * Resets the tracker, for example when a fault starts. Rejections are cleared. Clients that are connected, or that the broker itself has
   * disconnected, are remembered to see when they authenticate again. The others are forgotten.
   */
  beginAgain(wereDisconnectedByBroker = false): void {
    this.#rejections.clear()
    this.#abandoned.clear()
    this.#handshakePeriods = []
    for (const client of this.#clients.table.allRows()) {
      const authentication = this.#authentications.get(client)
      if (authentication === undefined) continue
      if (wereDisconnectedByBroker || client.connections > 0)
        this.#authentications.set(client, { ...authentication, wasThereBefore: true, backAtMs: null })
      else this.#authentications.delete(client)
    }
  }

  activity(): AccessActivity {
    const signedIn = this.#clients.table.allRows().flatMap((client): ClientAccess[] => {
      const { host, clientId, user } = client.identity
      // A client has a user but no recorded authentication if it uses a client certificate, or stayed connected during a reset.
      const isConnectedAsUser = user !== '' && client.connections > 0
      const authentication =
        this.#authentications.get(client) ??
        (isConnectedAsUser ? { lastMs: findLastConnectMs(client), backAtMs: null } : undefined)
      if (authentication === undefined) return []
      const { connections } = client
      return [
        {
          host,
          clientId,
          user,
          connections,
          lastSignInMs: authentication.lastMs,
          backAtMs: authentication.backAtMs,
          refusal: null,
        },
      ]
    })
    const refused = this.#rejections
      .allRows()
      .map(({ names, refusal }) => ({ ...names, connections: 0, lastSignInMs: null, backAtMs: null, refusal }))
    const abandoned = this.#abandoned.allRows().map(row => ({ ...row }))
    return { clients: [...signedIn, ...refused], abandoned, reached: [...this.#handshakePeriods] }
  }

  /**
   * Records a successful handshake. It extends the last period if that is of the same host and ended less than a second ago. At the limit,
   * the two oldest periods are merged. That can hide a rejection, but never makes a healthy client look rejected.
   */
  #noteHandshake(host: string, nowMs: number): void {
    const last = this.#handshakePeriods.at(-1)
    if (last?.host === host && nowMs - last.lastMs < 1_000) this.#handshakePeriods.splice(-1, 1, { ...last, lastMs: nowMs })
    else this.#handshakePeriods.push({ host, firstMs: nowMs, lastMs: nowMs })
    const [oldest, next] = this.#handshakePeriods
    if (this.#handshakePeriods.length > rowsMax && oldest && next)
      this.#handshakePeriods.splice(0, 2, { ...next, host: null, firstMs: oldest.firstMs })
  }
}

const findLastConnectMs = (client: Client): number => client.tallies.opened.count('all', client.lastMs).lastMs
