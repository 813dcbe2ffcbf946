// What happened to a record, according to the application's own log. Nothing here comes from the record history.
import type { ProcessingStep } from './recording.ts'

/** A record of `orders`, as one group sees it. */
type GroupRecord = Pick<ProcessingStep, 'group' | 'partition' | 'offset'>

export interface ProcessingLog {
  readonly steps: readonly ProcessingStep[]
  /** The instances whose process has ended. */
  readonly exited: readonly number[]
  /** The committed offsets, as the broker stores them. */
  readonly commits: readonly GroupRecord[]
}

export type Fate =
  /** Started and finished exactly once. */
  | 'processed'
  /** Started more than once. */
  | 'duplicated'
  /** Not finished, but the group has moved on. */
  | 'lost'
  /** Started or failed, but not finished. */
  | 'stuck'
  | 'waiting'

const isSamePartition = (one: GroupRecord, other: GroupRecord): boolean =>
  one.group === other.group && one.partition === other.partition

export const isCommitted = ({ commits }: ProcessingLog, record: GroupRecord): boolean =>
  commits.some(it => isSamePartition(it, record) && it.offset > record.offset)

export const isRunning = ({ steps, exited }: ProcessingLog, group: string): boolean =>
  steps.some(it => it.group === group && !exited.includes(it.instance))

export function findFate(log: ProcessingLog, record: GroupRecord): Fate {
  const ofPartition = log.steps.filter(it => isSamePartition(it, record))
  const steps = ofPartition.filter(it => it.offset === record.offset).map(it => it.step)
  if (steps.filter(it => it === 'started').length > 1) return 'duplicated'
  if (steps.includes('finished')) return 'processed'
  if (isCommitted(log, record) || ofPartition.some(it => it.offset > record.offset)) return 'lost'
  return steps.length > 0 ? 'stuck' : 'waiting'
}
