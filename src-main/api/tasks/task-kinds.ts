// How each kind of task says how far it got. Counts come from the last progress report, which has only what was acknowledged.
import type { ParsedOf } from '../../contract/contract.ts'
import type { TaskName, TaskProgress } from '../../contract/views/tasks.ts'
import type { ImportPosition } from '../../contract/views/transfer.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'

export interface TaskKind<Progress, Input> {
  /** Whether this is the report of an operation that has done everything. */
  isComplete(progress: Progress, input: Input): boolean
  /** For a task that has finished, or has stopped in an orderly way. */
  describe(progress: Progress | null, input: Input): string
  /** For a task that was killed, and for a stopped one that can be resumed. */
  readonly advice: string
}

type KindOf<Name extends TaskName> = TaskKind<TaskProgress<Name>, ParsedOf<Name>>

function describeWritten(records: number, { isExact }: { readonly isExact: boolean }): string {
  if (isExact) return `${plural(records, 'record was', 'records were')} written.`
  return `${plural(records, 'record was', 'records were')} acknowledged, and more may have been written.`
}

/** The count includes the earlier attempts of a resumed transfer. There is no position until this attempt has begun to write. */
function describeTransfer(position: Pick<ImportPosition, 'partitions'> | undefined): string {
  const partitions = position?.partitions ?? []
  const records = partitions.reduce((sum, it) => sum + it.records, 0)
  return describeWritten(records, { isExact: partitions.every(it => it.unsureAfter === null) })
}

const exportKind: KindOf<'transfer.export' | 'topicSet.export'> = {
  isComplete: ({ done }) => done,
  describe: progress =>
    progress?.done === true ? `${progress.path} has ${plural(progress.records, 'record')}.` : 'No file was written.',
  advice: 'The file exists only if the export has finished.',
}

const sliceKind: TaskKind<TaskProgress<'slices.take'>, unknown> = {
  isComplete: ({ report }) => report !== null,
  describe(progress) {
    if (!progress?.report) return 'Nothing was imported or saved.'
    const records = progress.report.topics.reduce((sum, it) => sum + it.records, 0)
    return `${plural(records, 'record was', 'records were')} ${progress.report.bundle === null ? 'imported' : 'saved'}.`
  },
  advice: 'An incomplete slice or bundle is discarded.',
}

export const taskKinds: { readonly [Name in TaskName]: KindOf<Name> } = {
  'changes.apply': {
    isComplete: ({ result }) => result !== undefined && result.outcome !== 'cancelled',
    describe(progress) {
      const result = progress?.result
      if (result === undefined || result.outcome === 'stale') return 'Nothing was changed.'
      if (result.outcome === 'unconfirmed') return 'The result could not be confirmed: check the topics.'
      const total = result.plan.differences.length
      return `${formatCount(result.outcome === 'cancelled' ? result.doneCount : total)} of ${plural(total, 'topic')} done.`
    },
    advice: 'Check the topics.',
  },
  'deadLetters.send': {
    isComplete: ({ sent }, { letters }) => sent === letters.length,
    describe: progress =>
      `${plural(progress?.sent ?? 0, 'record was', 'records were')} replayed. The list of dead letters shows which.`,
    advice: 'The list of dead letters shows which records were replayed.',
  },
  'local.restartBrokers': {
    isComplete: ({ restartedCount }, { brokerIds }) => restartedCount === brokerIds.length,
    describe: (progress, { brokerIds }) =>
      `${formatCount(progress?.restartedCount ?? 0)} of ${plural(brokerIds.length, 'broker')} restarted.`,
    advice: 'Every broker uses the saved properties from its next start.',
  },
  'local.retireBroker': {
    isComplete: ({ phase }) => phase === 'done',
    describe: (progress, { brokerId }) =>
      progress?.phase === 'done'
        ? `Broker ${brokerId} is retired.`
        : `Broker ${brokerId} keeps the replicas that had not moved yet.`,
    advice: 'Its replicas may still be moving. Retire the broker again if it is still listed.',
  },
  'records.produceMany': {
    isComplete: ({ state }) => state === 'done',
    describe(progress) {
      const written = describeWritten(progress?.acked ?? 0, { isExact: progress?.sent === progress?.acked })
      return progress?.outcome ? `${written} The transaction was ${progress.outcome}.` : written
    },
    advice: 'Some records may have been written: check the topic.',
  },
  'slices.open': sliceKind,
  'slices.take': sliceKind,
  'topicSet.export': exportKind,
  'transfer.copy': {
    isComplete: ({ done }) => done,
    describe: (progress, { continueFrom }) =>
      progress?.done === true
        ? describeWritten(progress.records, { isExact: true })
        : describeTransfer((progress?.rest ?? continueFrom)?.written),
    advice: 'To copy the rest, choose “Copy to…” in the source topic.',
  },
  'transfer.export': exportKind,
  'transfer.import': {
    isComplete: ({ done }) => done,
    describe: (progress, { continueFrom }) => describeTransfer(progress?.position ?? continueFrom),
    advice: 'To import the rest, choose “Import…” in the topic.',
  },
}
