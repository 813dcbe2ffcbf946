// Finds the dead-letter records that `replay` and its MCP tool work on.
import { type Coverage, type Gap } from '../../../contract/coverage.ts'
import type { InputOf } from '../../../contract/contract.ts'
import type { DeadLetterCause, DeadLetterChunk, DeadLetterRow } from '../../../contract/views/dead-letters.ts'
import { formatRecordTimestamp } from '../../../records/browse/printed-parts.ts'
import { type CauseGroup, groupByCause, indexReplays } from '../../../shared/dead-letter-causes.ts'
import { listHintMessages } from '../../../shared/query/explanation.ts'
import type { ClusterApi } from '../../connection/cluster-api.ts'
import { CommandFailure } from '../../shell/failure.ts'

/** A record must meet every condition that is set. */
export interface DeadLetterSelection {
  readonly topic: string
  /** The ids of causes. They are hashes, so new records do not change what one means. */
  readonly causes: readonly string[]
  readonly partition: number | undefined
  readonly offsets: readonly number[]
  readonly filter: InputOf<'deadLetters.read'>['filter']
}

/** A row without its previews, because a topic may have millions. */
type SelectedRecord = Pick<DeadLetterRow, 'id' | 'cause' | 'formerCause' | 'partition' | 'offset' | 'atMs' | 'replayOf'>

export interface SelectedDeadLetters {
  readonly causes: readonly CauseGroup<SelectedRecord>[]
  /** In the order of the log. */
  readonly records: readonly SelectedRecord[]
  readonly examples: readonly DeadLetterRow[]
  readonly coverage: Coverage
  /** How the query may have been misunderstood. */
  readonly hints: readonly string[]
}

const examplesMax = 10

/** Reads the whole topic. Throws if a cause or an offset selects nothing. */
export async function selectDeadLetters(cluster: ClusterApi, selection: DeadLetterSelection): Promise<SelectedDeadLetters> {
  const { topic, filter } = selection
  const causes = new Map<string, DeadLetterCause>()
  // If a worker crashes, its successor starts over.
  const recordsById = new Map<string, SelectedRecord>()
  const examples: DeadLetterRow[] = []
  const onItem = (chunk: DeadLetterChunk) => {
    for (const cause of chunk.causes) causes.set(cause.id, cause)
    for (const row of chunk.letters.filter(it => isSelected(it, selection) && !recordsById.has(it.id))) {
      const { key: _key, value: _value, origin: _origin, ...record } = row
      recordsById.set(row.id, record)
      if (examples.length < examplesMax) examples.push(row)
    }
  }
  const gaps: Gap[] = []
  const hints = new Set<string>()
  let before: InputOf<'deadLetters.read'>['before'] = null
  do {
    const input: Omit<InputOf<'deadLetters.read'>, 'connection'> = { topic, filter, before, listsAllCauses: true }
    const { end } = await cluster.run('deadLetters.read', input, { onItem })
    if (end === undefined) throw new CommandFailure('the search was interrupted')
    gaps.push(...end.coverage.gaps)
    for (const hint of listHintMessages(end.explanation)) hints.add(hint)
    before = end.olderOffsets > 0 ? end.older : null
  } while (before !== null)
  const records = [...recordsById.values()].sort((a, b) => a.partition - b.partition || a.offset - b.offset)
  const replays = indexReplays(await cluster.call('deadLetters.sent', { topic }))
  const groups = groupByCause([...causes.values()], records, replays).filter(it => it.records.length > 0)
  const selected = { causes: groups, records, examples, coverage: { gaps }, hints: [...hints] }
  assertAllFound(selection, selected)
  return selected
}

const hasCause = ({ cause, formerCause }: SelectedRecord, id: string): boolean => id === cause || id === formerCause

const isSelected = (record: SelectedRecord, { causes, partition, offsets }: DeadLetterSelection): boolean =>
  (causes.length === 0 || causes.some(id => hasCause(record, id))) &&
  (partition === undefined || partition === record.partition) &&
  (offsets.length === 0 || offsets.includes(record.offset))

function assertAllFound({ topic, causes, partition, offsets }: DeadLetterSelection, found: SelectedDeadLetters): void {
  const missingCause = causes.find(id => !found.records.some(it => hasCause(it, id)))
  const missingOffset = offsets.find(offset => !found.records.some(it => it.offset === offset))
  if (missingCause === undefined && missingOffset === undefined) return
  const problem =
    missingCause === undefined
      ? `offset ${missingOffset} of ${topic}-${partition} has no record that matches the selection`
      : `no selected record of ${topic} has the cause ${missingCause}`
  throw new CommandFailure(`Nothing was replayed: ${problem}.`, undefined, [
    ...found.coverage.gaps.map(it => it.message),
    ...found.hints,
  ])
}

export const formatRecordTime = (timestampMs = -1): string | null => (timestampMs < 0 ? null : formatRecordTimestamp(timestampMs))

/** A cause in the JSON of `replay` and of MCP. */
export const toJsonCause = (cause: CauseGroup<SelectedRecord>) => ({
  id: cause.id,
  exception: cause.exception,
  message: cause.message,
  originalTopic: cause.topic,
  consumer: cause.reader,
  records: cause.records.length,
  replayed: cause.replayedCount,
  unconfirmed: cause.unconfirmedCount,
  firstTime: formatRecordTime(cause.records.at(-1)?.atMs),
  lastTime: formatRecordTime(cause.records[0]?.atMs),
})
