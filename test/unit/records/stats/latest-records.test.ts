import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { listOffsets } from '../../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { contract } from '../../../../src-main/contract/contract.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { computeStats } from '../../../../src-main/records/stats/compute-stats.ts'
import { type ScriptedCluster, scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

const baseMs = Date.UTC(2026, 10, 20)

const entry = fc.record({
  partition: fc.nat(1),
  key: fc.constantFrom('a', 'b', 'c', '', null),
  status: fc.constantFrom('NEW', 'PAID', null),
  transaction: fc.constantFrom('none', 'none', 'committed', 'aborted'),
})
const selection = fc.record({
  status: fc.constantFrom('NEW', null),
  from: fc.nat(5),
  until: fc.integer({ min: 10, max: 40 }),
  newest: fc.option(fc.integer({ min: 1, max: 3 }), { freq: 2 }),
})

type Entry = (typeof entry extends fc.Arbitrary<infer Value> ? Value : never) & { readonly id: number }

function createLogs(entries: readonly Entry[]): ScriptedLog[] {
  const logs = [new ScriptedLog(), new ScriptedLog()]
  for (const { id, partition, key, status, transaction } of entries) {
    const log = logs[partition] as ScriptedLog
    const value = status === null ? null : Buffer.from(JSON.stringify({ id, status }))
    const records = [{ timestampMs: baseMs + id, key: key === null ? null : Buffer.from(key), value }]
    log.append([], { records, ...(transaction === 'none' ? {} : { transactional: true, producerId: id, producerEpoch: 0 }) })
    log.end(id, transaction === 'committed')
  }
  return logs
}

/** A lookup by time returns the start of the log, so the scan itself has to apply the range. */
function serve(cluster: ScriptedCluster, logs: readonly ScriptedLog[]): void {
  ScriptedLog.serveAll(cluster, logs)
  cluster.answer(listOffsets, ({ topics }) => ({
    throttleTimeMs: 0,
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, timestamp }) => {
        const offset = timestamp === -1 ? (logs[partitionIndex]?.endOffset ?? 0) : 0
        return { partitionIndex, errorCode: 0, timestamp: -1, offset, leaderEpoch: 1 }
      }),
    })),
  }))
}

it('counts the latest values like a map that is filled in order, and only then filtered', async () => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1] })
  const property = fc.asyncProperty(fc.array(entry, { minLength: 8, maxLength: 30 }), selection, async (given, chosen) => {
    const { status, until, newest } = chosen
    const entries = given.map((it, id) => ({ ...it, id }))
    serve(cluster, createLogs(entries))
    const visible = entries.filter(it => it.transaction !== 'aborted' && it.id >= chosen.from && it.id < until)
    const keys = [...new Map(visible.filter(it => it.key !== null).map(it => [`${it.partition} ${it.key}`, it])).values()]
    const present = keys.filter(it => it.status !== null)
    const matching = present.filter(it => status === null || it.status === status).sort((a, b) => a.id - b.id)

    const request = contract['records.stats'].input.parse({
      connection: 'c',
      topic: 't',
      field: 'value.id',
      latest: true,
      filter: status === null ? null : { kind: 'query', text: `status:${status}` },
      start: { kind: 'time', timestampMs: baseMs + chosen.from },
      untilMs: baseMs + until,
      newest,
    })
    const client = cluster.client()
    const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
    const stats = await computeStats({ client, request, decoding, signal: new AbortController().signal }).finally(() =>
      client.close(),
    )
    expect(stats.top.map(it => Number(it.value))).toEqual(matching.slice(-(newest ?? Infinity)).map(it => it.id))
    expect(stats.missing).toBe(0)
    expect(stats.latest).toEqual({
      keys: present.length,
      deletedKeys: keys.length - present.length,
      recordsWithoutKey: visible.filter(it => it.key === null).length,
    })
  })
  await fc.assert(property, { numRuns: 40 })
})
