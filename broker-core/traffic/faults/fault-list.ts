// The registry of injected faults. A fault either disturbs matching requests, for example with a delay or an error, and counts each as a
// hit, or it is a state, such as a paused broker. It ends when its duration is over, when its hits reach its `count`, or on removal.
import type { CancelTimer, Clock, Timers } from '../../kafka/env/clock.ts'
import type { ClientActivity } from '../client-activity.ts'
import { type ActiveFault, addGroupClient, faultCellsBytes, countHits, markOver } from './active-fault.ts'
import { validateFault } from './validate-fault.ts'
import { describeFault } from './describe-fault.ts'
import { explainMismatch, findGroupClients } from './fault-targets.ts'
import { type Fault, FaultRefused, isSecurityFault, faultDurationMs } from './fault.ts'

export interface FaultStatus {
  readonly id: number
  readonly fault: Fault
  /** Describes the fault to the user. */
  readonly sentence: string
  readonly startedAtMs: number
  /** How many requests or writes the fault has affected. Null for a fault that is a state, such as a pause. */
  readonly hits: number | null
  /** 0 once it has ended. */
  readonly leftMs: number
  /** Null while the fault is active. */
  readonly ended: { readonly atMs: number; readonly by: 'time' | 'count' | 'removal' } | null
  /** Set until the first hit if no known client matched the fault when it was added, or if Kafka never behaves this way. */
  readonly warning?: string
}

/** The faults of the local cluster or of a proxy. */
export interface Faults {
  /** Resolves when the fault is in effect everywhere. Rejects with FaultRefused. */
  add(fault: unknown): Promise<FaultStatus>
  /** Returns a warning if no known client matches a valid fault. */
  findWarning(fault: Fault): Promise<string | undefined>
  /** Returns the active and the most recently ended faults, oldest first. */
  list(): FaultStatus[]
  /** Resolves when the fault has been undone. Rejects with FaultRefused for an id that never existed. */
  remove(id: number): Promise<void>
  clear(): Promise<void>
  /** Calls the listener whenever a fault starts or ends. Returns a function that unsubscribes. */
  watch(listener: (changed: FaultStatus) => void): () => void
}

export const findSecurityFault = (faults: Faults): FaultStatus | undefined =>
  faults.list().find(({ ended, fault }) => ended === null && isSecurityFault(fault))

interface FaultListOptions {
  readonly clock: Clock
  readonly timers: Timers
  /** Allocates memory that is shared by all threads that apply faults. */
  memory(sizeBytes: number): ArrayBufferLike
  /** The clients so far, for faults that select a client or a group. */
  activity(): Promise<ClientActivity>
  /** Throws FaultRefused if the fault is not supported here, or conflicts with the active ones. */
  admit(fault: Fault, others: readonly Fault[]): void
  /** Puts a fault into effect. `all` includes it. If this rejects, the fault is removed. */
  begin(active: ActiveFault, all: readonly ActiveFault[]): Promise<void> | void
  /** Undoes a fault, possibly before `begin` has resolved. `all` holds the remaining faults. Must not reject. */
  end(active: ActiveFault, all: readonly ActiveFault[]): Promise<void> | void
}

interface Entry {
  readonly active: ActiveFault
  readonly startedAtMs: number
  /** When the fault expires, on the monotonic clock. Undefined until it is in effect everywhere, since its duration counts from then. */
  endsMs?: number
  ended: FaultStatus['ended']
  warning?: string | undefined
}

/** Beyond this many active faults, new ones are rejected. */
const activeMax = 100
/** Beyond this many ended faults, the oldest is dropped from the list. */
const endedMax = 50
/** Hit counts must be polled, because other threads increment them without a notification. */
const pollIntervalMs = 50

/** Keeps the faults of one cluster or proxy, and ends each one when it expires. Faults are never persisted. */
export class FaultList implements Faults {
  readonly #options: FaultListOptions
  readonly #listeners = new Set<(changed: FaultStatus) => void>()
  readonly #undoing = new Set<Promise<void>>()
  #entries: Entry[] = []
  #lastId = 0
  #cancelPoll: CancelTimer | undefined

  constructor(options: FaultListOptions) {
    this.#options = options
  }

  active(): ActiveFault[] {
    return this.#activeEntries().map(entry => entry.active)
  }

  async add(input: unknown): Promise<FaultStatus> {
    const { fault, warning } = validateFault(input)
    const entry: Entry = { ...this.#createEntry(fault), warning }
    this.#entries.push(entry)
    this.#notify(entry)
    this.#endExpired()
    try {
      await Promise.all([this.#options.begin(entry.active, this.active()), this.#matchKnownClients(entry)])
    } catch (error) {
      await this.remove(entry.active.id)
      throw error
    }
    entry.endsMs = this.#options.clock.monotonicMs() + faultDurationMs(entry.active.fault)
    return this.#toStatus(entry)
  }

  async findWarning(fault: Fault): Promise<string | undefined> {
    return selectsClients(fault) ? explainMismatch(fault, await this.#options.activity()) : undefined
  }

  list(): FaultStatus[] {
    this.#endExpired()
    return this.#entries.map(entry => this.#toStatus(entry))
  }

  async remove(id: number): Promise<void> {
    if (!Number.isInteger(id) || id < 1 || id > this.#lastId) throw new FaultRefused(`there is no fault ${id}`)
    await this.#removeAll(this.#entries.filter(entry => entry.active.id === id))
  }

  clear(): Promise<void> {
    return this.#removeAll(this.#entries)
  }

  watch(listener: (changed: FaultStatus) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  #activeEntries(): Entry[] {
    return this.#entries.filter(entry => entry.ended === null)
  }

  /** Adds a warning to the entry if no known client matches it, and tells a fault with `group` the client ids of that group. */
  async #matchKnownClients(entry: Entry): Promise<void> {
    const { fault } = entry.active
    if (!selectsClients(fault)) return
    const activity = await this.#options.activity()
    entry.warning = joinWarnings(entry.warning, explainMismatch(fault, activity))
    if (fault.group === undefined) return
    for (const clientId of findGroupClients(activity).get(fault.group) ?? []) addGroupClient(entry.active, clientId)
  }

  #createEntry(fault: Fault): Entry {
    const { admit, clock, memory } = this.#options
    const others = this.active().map(active => active.fault)
    if (others.length >= activeMax) throw new FaultRefused(`${activeMax} faults are already active: remove some first`)
    admit(fault, others)
    this.#lastId += 1
    const active = { id: this.#lastId, fault, cells: new Int32Array(memory(faultCellsBytes(fault))) }
    return { active, startedAtMs: clock.nowMs(), ended: null }
  }

  async #removeAll(entries: readonly Entry[]): Promise<void> {
    this.#endExpired()
    // Marking a fault as over releases the requests that it is still delaying, even if it has already ended by its count.
    for (const entry of entries) markOver(entry.active)
    for (const entry of entries) this.#end(entry, 'removal')
    this.#endExpired()
    await Promise.all(this.#undoing)
  }

  /** Ends the faults whose count or duration is used up, and schedules the next check while any fault is active. */
  #endExpired(): void {
    const { clock, timers } = this.#options
    for (const entry of this.#activeEntries()) {
      if (countHits(entry.active) === entry.active.fault.count) this.#end(entry, 'count')
      else if (clock.monotonicMs() >= (entry.endsMs ?? Number.POSITIVE_INFINITY) || isOverdueByWallClock(entry, clock.nowMs()))
        this.#end(entry, 'time')
    }
    this.#cancelPoll?.()
    this.#cancelPoll = this.#activeEntries().length === 0 ? undefined : timers.after(pollIntervalMs, () => this.#endExpired())
  }

  #end(entry: Entry, by: 'time' | 'count' | 'removal'): void {
    if (entry.ended !== null) return
    entry.ended = { atMs: this.#options.clock.nowMs(), by }
    // A fault that has used up its count keeps delaying the requests that it has already hit.
    if (by !== 'count') markOver(entry.active)
    const otherEnded = this.#entries.filter(other => other.ended !== null && other !== entry)
    // Keep this entry and the newest `endedMax - 1` others.
    const evicted = otherEnded.slice(0, 1 - endedMax)
    for (const { active } of evicted) markOver(active)
    this.#entries = this.#entries.filter(other => !evicted.includes(other))
    const undoing = Promise.resolve(this.#options.end(entry.active, this.active()))
    this.#undoing.add(undoing)
    void undoing.then(() => this.#undoing.delete(undoing))
    this.#notify(entry)
  }

  #notify(entry: Entry): void {
    for (const listener of [...this.#listeners]) listener(this.#toStatus(entry))
  }

  #toStatus({ active, startedAtMs, endsMs, ended, warning }: Entry): FaultStatus {
    const { id, fault } = active
    const isState =
      isSecurityFault(fault) || (fault.cut ?? fault.pause ?? fault.kill ?? fault.stop ?? fault.coordinator) !== undefined
    const untilEndMs = endsMs === undefined ? faultDurationMs(fault) : endsMs - this.#options.clock.monotonicMs()
    const leftMs = ended === null ? Math.max(0, Math.round(untilEndMs)) : 0
    const hits = isState ? null : countHits(active)
    const status = { id, fault, sentence: describeFault(fault), startedAtMs, hits, leftMs, ended }
    return warning !== undefined && hits === 0 ? { ...status, warning } : status
  }
}

export const joinWarnings = (...warnings: readonly (string | undefined)[]): string | undefined =>
  warnings.filter(it => it !== undefined).join(' ') || undefined

const selectsClients = ({ client, group }: Fault): boolean => client !== undefined || group !== undefined

/** The monotonic clock stops while the computer is asleep, so a fault also expires once the wall clock is a minute past its end. */
const isOverdueByWallClock = ({ startedAtMs, active }: Entry, nowMs: number): boolean =>
  nowMs > startedAtMs + faultDurationMs(active.fault) + 60_000
