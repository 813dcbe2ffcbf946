// Applies connection limits, such as `max.connections`, to the connections of one listener. Each new connection gets a verdict:
// - `welcome`: it is within the limits, and is admitted at once.
// - `delayed`: connections are being created too fast. It is admitted after the verdict's time, `forMs`.
// - `turned-away`: its IP address has exceeded its connection rate quota. It is closed, but only after `forMs`, so that the client cannot
//   reconnect in a tight loop.
// - `refused`: too many connections are open. It is closed at its first request, or after `forMs` if it sends none.
//
// Until it is admitted or closed, a connection is *held*: its requests are read, but not handled. Not even a refused one is closed at once,
// because brokers are exempt from the limits, and only the client id in a request shows whether a connection comes from a broker.
// Whatever its verdict, a held connection is admitted as soon as it sends a broker's request.
import type { CancelTimer, Timers } from '../../../kafka/env/clock.ts'
import type { ConnectionLimits, ConnectionVerdict } from '../../server/quotas/connection-limits.ts'
import type { InboundConnection } from '../../../kafka/wire/inbound-connection.ts'

/**
 * `opened` and `closed` count the admitted connections. If a request comes from a broker, `letPast` grants its connection one of that
 * broker's limited number of exemptions, and returns the broker's id. `wentPast` gives the exemption back.
 */
export type AdmissionLimits = Pick<ConnectionLimits, 'verdict' | 'opened' | 'closed' | 'letPast' | 'wentPast'>

type HoldVerdict = Exclude<ConnectionVerdict, { kind: 'welcome' }>

interface Hold {
  readonly verdict: HoldVerdict
  /** Resolves when the connection has been admitted or closed. */
  readonly ended: Promise<void>
  readonly resolveEnded: () => void
  readonly cancelTimer: CancelTimer
}

const heldConnectionsMax = 1_000

export class ConnectionAdmission {
  readonly admitted = new Set<InboundConnection>()
  readonly #holds = new Map<InboundConnection, Hold>()
  /** The connections that were admitted beyond the limits, with the id of their broker. */
  readonly #exemptBrokerIds = new Map<InboundConnection, number>()
  readonly #timers: Timers
  /** Without limits, every connection is welcome. */
  #limits: AdmissionLimits | undefined

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** Starts to enforce the limits. The connections that were admitted earlier count towards them. */
  enforce(limits: AdmissionLimits | undefined): void {
    this.#limits = limits
    for (const connection of this.admitted) limits?.opened(connection.remoteAddress)
  }

  /** Call this once for each new socket, because it counts towards the connection creation rate. */
  decide(remoteAddress: string): ConnectionVerdict {
    return this.#limits?.verdict(remoteAddress) ?? { kind: 'welcome' }
  }

  /** False if the connection would have to be held, and too many are held already. The caller must then destroy the socket. */
  hasRoomFor(verdict: ConnectionVerdict): boolean {
    return verdict.kind === 'welcome' || this.#holds.size < heldConnectionsMax
  }

  add(connection: InboundConnection, verdict: ConnectionVerdict): void {
    if (verdict.kind === 'welcome') this.#admit(connection)
    else this.#hold(connection, verdict)
  }

  /**
   * Admits or closes a held connection if this request decides about it. Returns undefined if the connection is admitted. Otherwise,
   * the request must wait for the returned promise, which resolves when the connection has been admitted or closed.
   */
  screenRequest(connection: InboundConnection, frame: Uint8Array): Promise<void> | undefined {
    const hold = this.#holds.get(connection)
    if (hold === undefined) return undefined
    this.#admitIfExempt(connection, frame)
    if (this.admitted.has(connection)) return undefined
    if (hold.verdict.kind === 'refused') connection.close()
    return hold.ended
  }

  /** Call this when a connection has closed. */
  remove(connection: InboundConnection): void {
    this.#endHold(connection)
    const wasAdmitted = this.admitted.delete(connection)
    if (wasAdmitted) this.#limits?.closed(connection.remoteAddress)
    const brokerId = this.#exemptBrokerIds.get(connection)
    this.#exemptBrokerIds.delete(connection)
    if (brokerId !== undefined) this.#limits?.wentPast(brokerId)
  }

  closeAll(): void {
    for (const connection of [...this.admitted, ...this.#holds.keys()]) connection.close()
  }

  #admitIfExempt(connection: InboundConnection, frame: Uint8Array): void {
    // An internal connection comes from another part of the same test cluster, such as its schema registry.
    if (connection.isInternal === true) return this.#admit(connection)
    const brokerId = this.#limits?.letPast(frame, connection.remoteAddress)
    if (brokerId === undefined) return
    this.#exemptBrokerIds.set(connection, brokerId)
    this.#admit(connection)
  }

  #admit(connection: InboundConnection): void {
    this.#endHold(connection)
    this.admitted.add(connection)
    this.#limits?.opened(connection.remoteAddress)
  }

  #hold(connection: InboundConnection, verdict: HoldVerdict): void {
    let resolveEnded: () => void = () => {}
    const ended = new Promise<void>(resolve => (resolveEnded = resolve))
    const cancelTimer = this.#timers.after(verdict.forMs, () => {
      if (verdict.kind === 'delayed') this.#admit(connection)
      else connection.close()
    })
    this.#holds.set(connection, { verdict, ended, resolveEnded, cancelTimer })
  }

  #endHold(connection: InboundConnection): void {
    const hold = this.#holds.get(connection)
    if (hold === undefined) return
    hold.cancelTimer()
    hold.resolveEnded()
    this.#holds.delete(connection)
  }
}
