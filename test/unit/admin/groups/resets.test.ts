// Resets and deletes a group's offsets on a simulated broker, and compares the offsets that it has afterwards with a model.
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { deleteRecordsBefore } from '../../../../broker-core/client/admin/delete-records.ts'
import { alterGroupOffsets, committedOffsets } from '../../../../broker-core/client/admin/group-offsets.ts'
import { KafkaProducer } from '../../../../broker-core/client/producer/producer.ts'
import { applyReset, deleteOffsets, planReset } from '../../../../src-main/admin/groups/resets.ts'
import type { ParsedOf } from '../../../../src-main/contract/contract.ts'
import { createTopic } from '../../../helpers/clients/broker-requests.ts'
import { type Simulated, simulate } from '../../../helpers/simulation/simulated-cluster.ts'

type Request = ParsedOf<'groups.planReset'>
/** A group's committed offset for each of `logs`. */
type Offsets = readonly (number | null)[]

const { signal } = new AbortController()
const nowMs = 100
/** The records before `startOffset` have been deleted. */
const logs = [
  { topic: 'a', partition: 0, startOffset: 2, timestampsMs: [10, 20, 30, 50, 40, 60] },
  { topic: 'a', partition: 1, startOffset: 0, timestampsMs: [] },
  { topic: 'b', partition: 0, startOffset: 0, timestampsMs: [20, 20, 40] },
]
type Log = (typeof logs)[number]

const listOffsets = (offsets: Offsets) =>
  logs.flatMap(({ topic, partition }, at) => (offsets[at] === null ? [] : { topic, partition, offset: offsets[at]! }))

const anyOffsets = fc.array(fc.option(fc.nat(7), { freq: 4 }), { minLength: logs.length, maxLength: logs.length })
const anyTimeMs = fc.constantFrom(0, 20, 21, 40, 45, 60, 61)
const anyTarget = fc.oneof<fc.Arbitrary<Request['target']>[]>(
  fc.constantFrom({ kind: 'earliest' }, { kind: 'latest' }),
  fc.nat(7).map(offset => ({ kind: 'offset', offset })),
  fc.integer({ min: -4, max: 4 }).map(by => ({ kind: 'shift', by })),
  anyTimeMs.map(timestampMs => ({ kind: 'time', timestampMs })),
  anyTimeMs.map(timestampMs => ({ kind: 'duration', beforeMs: nowMs - timestampMs })),
  anyOffsets.map(offsets => ({ kind: 'offsets', offsets: listOffsets(offsets) })),
)
const anyTopicScope = fc.constantFrom<NonNullable<Request['scope']>[number]>(
  { topic: 'a', partitions: null },
  { topic: 'a', partitions: [0] },
  { topic: 'a', partitions: [1] },
  { topic: 'b', partitions: null },
)
const anyScope = fc.option(fc.array(anyTopicScope, { minLength: 1, maxLength: 2 }), { freq: 2 })

const isInScope = (scope: NonNullable<Request['scope']>, { topic, partition }: Log) =>
  scope.some(it => it.topic === topic && (it.partitions?.includes(partition) ?? true))

/** The model: the group continues at the first remaining record that the user wants it to consume, or else at the end. */
function predictOffset(log: Log, committed: number | null, { target, scope }: Pick<Request, 'target' | 'scope'>): number | null {
  const continueAt = (isWanted: (offset: number, timestampMs: number) => boolean) => {
    const first = log.timestampsMs.findIndex((timestampMs, offset) => offset >= log.startOffset && isWanted(offset, timestampMs))
    return first < 0 ? log.timestampsMs.length : first
  }
  if (scope !== null && !isInScope(scope, log)) return committed
  if (target.kind === 'offsets') {
    const listed = target.offsets.find(it => it.topic === log.topic && it.partition === log.partition)
    return listed === undefined ? committed : continueAt(offset => offset >= listed.offset)
  }
  if (scope === null && committed === null) return null
  if (target.kind === 'offset') return continueAt(offset => offset >= target.offset)
  if (target.kind === 'shift') return continueAt(offset => committed === null || offset >= committed + target.by)
  if (target.kind === 'time') return continueAt((_, timestampMs) => timestampMs >= target.timestampMs)
  if (target.kind === 'duration') return continueAt((_, timestampMs) => nowMs - timestampMs <= target.beforeMs)
  return continueAt(() => target.kind === 'earliest')
}

async function createLogs({ client, talk, port }: Simulated): Promise<void> {
  for (const name of ['a', 'b']) {
    const partitions = logs.filter(it => it.topic === name).length
    await createTopic(talk, port, { name, partitions, replicationFactor: 1, configs: { 'retention.ms': '-1' } })
  }
  const producer = new KafkaProducer({}, client)
  for (const { topic, partition, timestampsMs, startOffset } of logs) {
    for (const timestamp of timestampsMs) await producer.send({ topic, partition, timestamp, key: null, value: null })
    await deleteRecordsBefore(client, [{ topic, partition, beforeOffset: startOffset }])
  }
}

let groupCount = 0

async function createGroup({ client }: Simulated, offsets: Offsets) {
  const group = `group-${(groupCount += 1)}`
  const commit = (some: Offsets) => alterGroupOffsets(client, group, listOffsets(some))
  await commit(offsets)
  const read = async () =>
    (await committedOffsets(client, group, { partitions: logs })).map(it => (it.offset < 0 ? null : it.offset))
  return { group, commit, read }
}

const withLogs = (play: (simulated: Simulated) => Promise<void> | void) =>
  simulate({ brokers: 1 }, async simulated => {
    await createLogs(simulated)
    await play(simulated)
  })

it('a reset moves exactly the selected partitions as previewed, unless that would overwrite a newer commit', () =>
  withLogs(simulated => {
    const { client } = simulated
    const context = { signal, nowMs: () => nowMs, readPastOffsets: () => expect.unreachable(), announce: () => undefined }
    const anyLaterCommit = fc.oneof(fc.constant(logs.map(() => null)), anyOffsets)
    return fc.assert(
      fc.asyncProperty(anyOffsets, anyTarget, anyScope, anyLaterCommit, async (before, target, scope, laterCommit) => {
        const { group, commit, read } = await createGroup(simulated, before)
        const { rows } = await planReset(client, { connection: 'local', group, target, scope }, context)
        const findRow = (log: Log) => rows.find(it => it.topic === log.topic && it.partition === log.partition)
        const predicted = logs.map((log, at) => predictOffset(log, before[at] ?? null, { target, scope }))
        expect(logs.map((log, at) => findRow(log)?.to ?? before[at])).toEqual(predicted)

        await commit(laterCommit)
        const current = before.map((offset, at) => laterCommit[at] ?? offset)
        const isOutdated = logs.some((log, at) => findRow(log) !== undefined && current[at] !== before[at])
        const reset = applyReset(client, { group, moves: rows }, context)
        if (isOutdated) await expect(reset).rejects.toThrow('has committed new offsets')
        else expect(await reset).toEqual([])
        expect(await read()).toEqual(isOutdated ? current : logs.map((log, at) => findRow(log)?.to ?? current[at]))
      }),
      { numRuns: 250 },
    )
  }))

it('deleting offsets leaves those of all other partitions', () =>
  withLogs(simulated =>
    fc.assert(
      fc.asyncProperty(anyOffsets, anyTopicScope, async (before, scope) => {
        const { group, read } = await createGroup(simulated, before)
        const remaining = logs.map((log, at) => (isInScope([scope], log) ? null : before[at]))
        const deletion = deleteOffsets(simulated.client, { kind: 'groups.deleteOffsets', group, ...scope }, signal)
        if (remaining.every((offset, at) => offset === before[at])) await expect(deletion).rejects.toThrow('no committed offsets')
        else await deletion
        expect(await read()).toEqual(remaining)
      }),
    ),
  ))
