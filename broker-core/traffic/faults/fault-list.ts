// The list of injected faults. A fault either disturbs matching requests, for example with a delay or an error, and counts each as a hit,
// or it is a state, such as a paused broker. What happens to the requests that it is delaying depends on how it ends:
// - If its duration has passed, or the user removes it, they are released at once. That is what `markOver` does.
// - If its hits reach its `count`, it takes no more hits, but the requests that it has already hit must still get their full delay.
//   They are released early only if the fault is removed afterwards, or is dropped from the list.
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
  /** Calls `onChange` whenever a fault starts or ends. Returns a function that unsubscribes. */
  watch(onChange: (changed: FaultStatus) => void): () => void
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
  /** The fault with its id, and the state that it shares with the threads that apply it. */
  readonly runtime: ActiveFault
  /** On the wall clock. */
  readonly startedAtMs: number
  /** When the fault expires. Undefined until it is in effect everywhere, since its duration counts from then. */
  monotonicEndMs?: number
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
  readonly #watchers = new Set<(changed: FaultStatus) => void>()
  /** The calls of `options.end` that have not finished yet. */
  readonly #pendingUndos = new Set<Promise<void>>()
  #entries: Entry[] = []
  #lastId = 0
  #cancelPoll: CancelTimer | undefined

  constructor(options: FaultListOptions) {
    this.#options = options
  }

  active(): ActiveFault[] {
    return this.#activeEntries().map(entry => entry.runtime)
  }

  async add(input: unknown): Promise<FaultStatus> {
    const { fault, warning } = validateFault(input)
    const entry: Entry = { ...this.#createEntry(fault), warning }
    this.#entries.push(entry)
    this.#notify(entry)
    // There is no polling while no fault is active, so it may have to be started.
    this.#poll()
    try {
      await Promise.all([this.#options.begin(entry.runtime, this.active()), this.#matchKnownClients(entry)])
    } catch (error) {
      await this.remove(entry.runtime.id)
      throw error
    }
    entry.monotonicEndMs = this.#options.clock.monotonicMs() + faultDurationMs(entry.runtime.fault)
    return this.#toStatus(entry)
  }

  async findWarning(fault: Fault): Promise<string | undefined> {
    return selectsClients(fault) ? explainMismatch(fault, await this.#options.activity()) : undefined
  }

  list(): FaultStatus[] {
    this.#poll()
    return this.#entries.map(entry => this.#toStatus(entry))
  }

  async remove(id: number): Promise<void> {
    if (!Number.isInteger(id) || id < 1 || id > this.#lastId) throw new FaultRefused(`there is no fault ${id}`)
    await this.#removeAll(this.#entries.filter(entry => entry.runtime.id === id))
  }

  clear(): Promise<void> {
    return this.#removeAll(this.#entries)
  }

  watch(onChange: (changed: FaultStatus) => void): () => void {
    this.#watchers.add(onChange)
    return () => this.#watchers.delete(onChange)
  }

  #activeEntries(): Entry[] {
    return this.#entries.filter(entry => entry.ended === null)
  }

  /**
   * Adds a warning to the entry if no known client matches it. A fault with `group` also gets the client ids of the group's members,
   * because Produce and Fetch requests do not name their group.
   */
  async #matchKnownClients(entry: Entry): Promise<void> {
    const { fault } = entry.runtime
    if (!selectsClients(fault)) return
    const activity = await this.#options.activity()
    entry.warning = joinWarnings(entry.warning, explainMismatch(fault, activity))
    if (fault.group === undefined) return
    for (const clientId of findGroupClients(activity).get(fault.group) ?? []) addGroupClient(entry.runtime, clientId)
  }

  #createEntry(fault: Fault): Entry {
    const { admit, clock, memory } = this.#options
    const others = this.active().map(active => active.fault)
    if (others.length >= activeMax) throw new FaultRefused(`${activeMax} faults are already active: remove some first`)
    admit(fault, others)
    this.#lastId += 1
    // The cells hold the state that threads share, such as the hit count.
    const runtime = { id: this.#lastId, fault, cells: new Int32Array(memory(faultCellsBytes(fault))) }
    return { runtime, startedAtMs: clock.nowMs(), ended: null }
  }

  async #removeAll(entries: readonly Entry[]): Promise<void> {
    // A fault whose count or duration has just run out must be reported as such, and not as removed.
    this.#poll()
    // `#end` skips a fault that has already ended by its count, but the requests that it is still delaying must be released too.
    for (const entry of entries) markOver(entry.runtime)
    for (const entry of entries) this.#end(entry, 'removal')
    // This cancels the timer if no active fault is left.
    this.#poll()
    await Promise.all(this.#pendingUndos)
  }

  /** Ends the faults whose count or duration is used up, and schedules the next poll while any fault is active. */
  #poll(): void {
    const { clock, timers } = this.#options
    for (const entry of this.#activeEntries()) {
      if (countHits(entry.runtime) === entry.runtime.fault.count) this.#end(entry, 'count')
      else if (hasExpired(entry, clock)) this.#end(entry, 'time')
    }
    this.#cancelPoll?.()
    this.#cancelPoll = this.#activeEntries().length === 0 ? undefined : timers.after(pollIntervalMs, () => this.#poll())
  }

  #end(entry: Entry, by: 'time' | 'count' | 'removal'): void {
    if (entry.ended !== null) return
    entry.ended = { atMs: this.#options.clock.nowMs(), by }
    const keepsDelayingRequests = by === 'count'
    if (!keepsDelayingRequests) markOver(entry.runtime)
    this.#dropOldestEnded(entry)
    const undoing = Promise.resolve(this.#options.end(entry.runtime, this.active()))
    this.#pendingUndos.add(undoing)
    void undoing.then(() => this.#pendingUndos.delete(undoing))
    this.#notify(entry)
  }

  /** Keeps at most `endedMax` ended faults. The one that has just ended is always kept, even if it is the oldest. */
  #dropOldestEnded(justEnded: Entry): void {
    const otherEnded = this.#entries.filter(entry => entry.ended !== null && entry !== justEnded)
    const excessCount = Math.max(0, otherEnded.length + 1 - endedMax)
    const dropped = otherEnded.slice(0, excessCount)
    // A dropped fault can no longer be removed, so this is the last chance to release its requests.
    for (const { runtime } of dropped) markOver(runtime)
    this.#entries = this.#entries.filter(entry => !dropped.includes(entry))
  }

  #notify(entry: Entry): void {
    for (const onChange of [...this.#watchers]) onChange(this.#toStatus(entry))
  }

  #toStatus({ runtime, startedAtMs, monotonicEndMs, ended, warning }: Entry): FaultStatus {
    const { id, fault } = runtime
    const untilEndMs = monotonicEndMs === undefined ? faultDurationMs(fault) : monotonicEndMs - this.#options.clock.monotonicMs()
    const leftMs = ended === null ? Math.max(0, Math.round(untilEndMs)) : 0
    const hits = isStateFault(fault) ? null : countHits(runtime)
    const status = { id, fault, sentence: describeFault(fault), startedAtMs, hits, leftMs, ended }
    // The first hit shows that the fault works, so its warning is no longer shown.
    return warning !== undefined && hits === 0 ? { ...status, warning } : status
  }
}

export const joinWarnings = (...warnings: readonly (string | undefined)[]): string | undefined =>
  warnings.filter(it => it !== undefined).join(' ') || undefined

const selectsClients = ({ client, group }: Fault): boolean => client !== undefined || group !== undefined

/** Whether the fault is a state of the cluster, which has no hits to count. */
const isStateFault = (fault: Fault): boolean =>
  isSecurityFault(fault) || (fault.cut ?? fault.pause ?? fault.kill ?? fault.stop ?? fault.coordinator) !== undefined

/** The monotonic clock stops while the computer is asleep, so a fault also expires once the wall clock is this far past its end. */
const wallClockGraceMs = 60_000

function hasExpired({ runtime, startedAtMs, monotonicEndMs }: Entry, clock: Clock): boolean {
  if (monotonicEndMs !== undefined && clock.monotonicMs() >= monotonicEndMs) return true
  return clock.nowMs() > startedAtMs + faultDurationMs(runtime.fault) + wallClockGraceMs
}
