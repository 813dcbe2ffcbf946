import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { RecordHistory } from '../../../../src-main/contract/views/record-history.ts'

/** A call, from its request to its response. `toMs` is Infinity without a conclusive response: the call may still take effect. */
export interface Call {
  readonly fromMs: number
  toMs: number
}

/** The times are Infinity until the producer makes that request. */
export interface LoggedTransaction {
  commitRequestedMs: number
  abortRequestedMs: number
  isCommitted: boolean
}

/** One attempt to produce a record. Values are unique, so they identify records. */
export interface LoggedSend extends Call {
  readonly clientId: string
  readonly key: string
  readonly value: string
  readonly timestampMs: number
  readonly waitsForReplicas: boolean
  readonly transaction: LoggedTransaction | null
  offset: number | null
  error: string | null
}

export interface LoggedConsumer {
  /** Null for a consumer outside of any group. */
  readonly group: string | null
  readonly clientId: string
  /** Every member id that the consumer has had. */
  readonly memberIds: Set<string>
  readonly isReadCommitted: boolean
}

/** A record in a fetch response, as the client library saw it. */
export interface LoggedReceipt extends Call {
  readonly consumer: LoggedConsumer
  readonly offset: number
  /** Null for a transaction marker. */
  readonly value: string | null
  /** The library dropped the record, because it is a marker or was aborted. */
  readonly isFiltered: boolean
}

export interface LoggedCommit extends Call {
  readonly group: string
  readonly offset: number
  readonly clientId: string
  /** Null if a tool made the commit. */
  readonly consumer: LoggedConsumer | null
}

/** A consumer chose a position itself: by a seek, or by auto.offset.reset. */
export interface LoggedJump extends Call {
  readonly consumer: LoggedConsumer
  readonly offset: number
  readonly by: 'seek' | 'auto.offset.reset'
}

/** What the clients of one partition have logged. Nothing in it comes from the brokers' tracking or from the workbench. */
export interface ClientLog {
  readonly topic: string
  readonly partition: number
  readonly configs: Readonly<Record<string, string>>
  /** A search by key also reports the rejections of the topic's other partitions. */
  readonly otherPartitions: ClientLog[]
  sends: LoggedSend[]
  receipts: LoggedReceipt[]
  commits: LoggedCommit[]
  readonly jumps: LoggedJump[]
  readonly deletions: (Call & { readonly beforeOffset: number })[]
  readonly deadLetters: { readonly group: string; readonly offset: number }[]
}

/** A history, and the time in which it was collected. A statement is true if it held at any moment of that time. */
export interface HistorySample extends Call {
  readonly request: InputOf<'records.explain'>['record']
  readonly history: RecordHistory
}

export const createClientLog = (topic: string, partition = 0, configs: ClientLog['configs'] = {}): ClientLog => ({
  topic,
  partition,
  configs,
  otherPartitions: [],
  sends: [],
  receipts: [],
  commits: [],
  jumps: [],
  deletions: [],
  deadLetters: [],
})

export const createTransaction = (): LoggedTransaction => ({
  commitRequestedMs: Infinity,
  abortRequestedMs: Infinity,
  isCommitted: false,
})

/** Forgets the records that a restore or a topic's deletion has undone. The receipts and commits of the others still count. */
export function rollBack(log: ClientLog, toMs: number): void {
  log.sends = log.sends.filter(it => it.fromMs <= toMs)
  log.receipts = log.receipts.filter(({ value }) => log.sends.some(it => it.value === value))
  const endOffset = Math.max(0, ...log.sends.map(it => (it.offset ?? -1) + 1))
  log.commits = endOffset === 0 ? [] : log.commits.map(it => ({ ...it, offset: Math.min(it.offset, endOffset) }))
}

export const overlaps = (one: Call, other: Call): boolean => one.fromMs <= other.toMs && other.fromMs <= one.toMs

/** Returns every committed offset that a group may have had during this time. Null means that it had none. */
export function listPossibleOffsets(log: ClientLog, group: string, during: Call): (number | null)[] {
  const commits = log.commits.filter(it => it.group === group && it.fromMs <= during.toMs)
  const confirmedFromMs = Math.max(...commits.filter(it => it.toMs < during.fromMs).map(it => it.fromMs))
  const offsets = commits.filter(it => it.toMs >= confirmedFromMs).map(it => it.offset)
  return confirmedFromMs === -Infinity ? [null, ...offsets] : offsets
}
