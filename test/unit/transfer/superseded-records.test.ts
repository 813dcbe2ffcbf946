import * as fc from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import type { DeadLetterOrigin } from '../../../src-main/contract/views/dead-letters.ts'
import { WriteGate } from '../../../src-main/records/produce/write-check/write-gate.ts'
import { findSupersededIds, type PlannedWrite } from '../../../src-main/transfer/dead-letters/superseded-records.ts'
import { createMetadataClient, openEmptyCheck } from '../../helpers/app/write-check.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../helpers/fakes/scripted-log.ts'

const topic = 'prices'
const { signal } = new AbortController()
const toBytes = (text: string | null) => (text === null ? null : Buffer.from(text))

/** A record of a compacted topic. There are few keys and values, so that they repeat. */
const anyRecord = fc.record({
  partition: fc.nat(1),
  key: fc.constantFrom('a', 'b'),
  value: fc.constantFrom('1', '2', '3', null),
  transaction: fc.constantFrom('none', 'none', 'none', 'committed', 'aborted', 'open'),
  /** Set if a consumer has failed on the record. */
  deadLetter: fc.option(
    fc.record({
      origin: fc.constantFrom('exact', 'exact', 'exact', 'no offset', 'other topic', 'other partition'),
      /** The application may have serialized the value anew, and the user may edit it. */
      change: fc.constantFrom('none', 'none', 'serialized', 'edited'),
    }),
    { freq: 2 },
  ),
})
type History = (typeof anyRecord extends fc.Arbitrary<infer T> ? T : never)[]

/** Produces the records, and returns the replays of those that have failed. */
function produce(history: History, logs: readonly ScriptedLog[]) {
  return history.flatMap(({ partition, key, value, transaction, deadLetter }, index) => {
    const log = logs[partition]!
    const records = [{ timestampMs: 1, key: toBytes(key), value: toBytes(value) }]
    const [offset = 0] = log.append([''], { records, ...(transaction !== 'none' && { transactional: true, producerId: index }) })
    if (transaction === 'committed' || transaction === 'aborted') log.end(index, transaction === 'committed')
    if (deadLetter === null) return []
    const origins: Record<typeof deadLetter.origin, DeadLetterOrigin> = {
      exact: { topic, partition, offset },
      'no offset': { topic, partition, offset: null },
      'other topic': { topic: 'other', partition, offset: 99 },
      'other partition': { topic, partition: 1 - partition, offset: 99 },
    }
    const failedValue = deadLetter.change === 'serialized' ? `${value}.0` : value
    const replayedValue = deadLetter.change === 'edited' ? '3' : failedValue
    const isPositionKnown = deadLetter.origin === 'exact'
    return [{ index, partition, key, failedValue, replayedValue, isPositionKnown, origin: origins[deadLetter.origin] }]
  })
}
type Replay = ReturnType<typeof produce>[number]

/** The model: what is lost if the replay becomes its key's value? Without the failed record's position, any value may be newer. */
function wouldLoseNewerValue(history: History, { index, partition, key, failedValue, replayedValue, isPositionKnown }: Replay) {
  const since = isPositionKnown ? history.slice(index + 1) : history
  const current = since.findLast(it => it.partition === partition && it.key === key && it.transaction !== 'aborted')
  return current !== undefined && current.value !== failedValue && current.value !== replayedValue
}

async function openTarget() {
  const cluster = await scriptedCluster(1)
  const client = cluster.client()
  onTestFinished(() => client.close())
  const gate = await WriteGate.open(await openEmptyCheck(createMetadataClient(2), topic), { audience: 'script' })
  async function* listWrites(replays: readonly Replay[]): AsyncGenerator<PlannedWrite> {
    for (const { index, origin, partition, key, failedValue, replayedValue } of replays) {
      const record = await gate.admitOrThrow({ partition, key: toBytes(key), value: toBytes(replayedValue), headers: [] })
      yield { id: String(index), origin, record, failedValue: toBytes(failedValue) }
    }
  }
  const findSkipped = async (replays: readonly Replay[]) =>
    new Set([...(await findSupersededIds({ client, topic, signal }, listWrites(replays)))].map(Number))
  return { cluster, findSkipped }
}

it('a replay skips exactly the records that would replace a newer value of their key', async () => {
  const { cluster, findSkipped } = await openTarget()
  cluster.topics.set(topic, { leaderId: 1, leaderEpoch: 1, others: [1] })
  await fc.assert(
    fc.asyncProperty(
      fc.array(anyRecord, { minLength: 1, maxLength: 12, size: 'max' }),
      fc.boolean(),
      async (history, isReversed) => {
        const logs = [new ScriptedLog(), new ScriptedLog()]
        ScriptedLog.serveAll(cluster, logs)
        const replays = produce(history, logs)
        // A dead-letter topic need not have the order of the originals.
        if (isReversed) replays.reverse()
        const harmful = replays.filter(replay => wouldLoseNewerValue(history, replay))
        expect(await findSkipped(replays)).toEqual(new Set(harmful.map(it => it.index)))
      },
    ),
    { numRuns: 500 },
  )
})
