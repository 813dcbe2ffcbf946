import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { errorCode } from '../../broker-core/kafka/model/kafka-errors.ts'
import { produce } from '../../broker-core/kafka/protocol/messages/00-produce.ts'
import { initProducerId } from '../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { describeConfigs } from '../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { describeLogDirs } from '../../broker-core/kafka/protocol/messages/35-describe-log-dirs.ts'
import { describeProducers } from '../../broker-core/kafka/protocol/messages/61-describe-producers.ts'
import { readBatchHeader } from '../../broker-core/kafka/records/batch-header.ts'
import { recordsOf } from '../../broker-core/kafka/records/record-reader.ts'
import type { ImportPosition, TransferProgress } from '../../src-main/contract/views/transfer.ts'
import { WriteGate } from '../../src-main/records/produce/write-check/write-gate.ts'
import { importRecords } from '../../src-main/transfer/import/import.ts'
import { countWrittenRecords } from '../../src-main/transfer/arrived-records.ts'
import { openWriter } from '../../src-main/transfer/record-writer.ts'
import { scriptedCluster } from '../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../helpers/fakes/scripted-log.ts'
import { env } from '../helpers/system/loopback.ts'
import { openEmptyCheck } from '../helpers/app/write-check.ts'

const decoder = new TextDecoder()

interface Partition {
  readonly values: string[]
  /** The number of records by producer. */
  readonly written: Map<number, number>
}

/** What happens to the nth batch: it is lost, or it is written but the acknowledgement is lost. */
interface Fault {
  readonly atBatch: number
  readonly isWritten: boolean
  readonly onBatch?: () => void
  readonly forgetsProducers?: boolean
}

/** Three partitions that store everything, except for one batch with a fault. */
async function clusterWith(fault: Fault, clusterId = 'first') {
  const cluster = await scriptedCluster(2)
  cluster.clusterId = clusterId
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [2, 1] })
  const partitions: Partition[] = [0, 1, 2].map(() => ({ values: [], written: new Map() }))
  const logs = partitions.map(() => new ScriptedLog())
  ScriptedLog.serveAll(cluster, logs)
  let producerId = 100
  let batches = 0
  cluster.answer(initProducerId, () => ({ ...initProducerId.response.zero, producerId: producerId++, producerEpoch: 0 }))
  cluster.answer(describeConfigs, () => describeConfigs.response.zero)
  cluster.answer(describeLogDirs, () => describeLogDirs.response.zero)
  cluster.answer(produce, body => ({
    ...produce.response.zero,
    responses: body.topicData.map(topic => ({
      name: topic.name,
      topicId: topic.topicId,
      partitionResponses: topic.partitionData.map(({ index, records }) => {
        batches += 1
        fault.onBatch?.()
        const isTrouble = batches === fault.atBatch
        const bytes = records?.chunks[0] ?? new Uint8Array(0)
        const values = [...recordsOf(bytes, env.compression)].map(it => decoder.decode(it.value ?? new Uint8Array(0)))
        const partition = partitions[index] as Partition
        const baseOffset = partition.values.length
        if (!isTrouble || fault.isWritten) {
          const header = readBatchHeader(bytes)
          expect(header.baseSequence).toBe(partition.written.get(header.producerId) ?? 0)
          partition.values.push(...values)
          logs[index]?.append(values, { producerId: header.producerId, producerEpoch: 0, baseSequence: header.baseSequence })
          partition.written.set(header.producerId, header.baseSequence + values.length)
        }
        return {
          ...produce.response.zero.responses[0]?.partitionResponses[0],
          index,
          errorCode: isTrouble ? errorCode('UNKNOWN_SERVER_ERROR') : 0,
          baseOffset: isTrouble ? -1 : baseOffset,
          logAppendTimeMs: -1,
          logStartOffset: 0,
          recordErrors: [],
          errorMessage: null,
          currentLeader: { leaderId: -1, leaderEpoch: -1 },
        }
      }),
    })),
  }))
  cluster.answer(describeProducers, body => ({
    throttleTimeMs: 0,
    topics: body.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map(partitionIndex => ({
        partitionIndex,
        errorCode: 0,
        errorMessage: null,
        activeProducers: [...(fault.forgetsProducers ? [] : (partitions[partitionIndex]?.written ?? []))].map(([id, count]) => ({
          producerId: id,
          producerEpoch: 0,
          lastSequence: count - 1,
          lastTimestamp: 0,
          coordinatorEpoch: 0,
          currentTxnStartOffset: -1,
        })),
      })),
    })),
  }))
  const client = cluster.client()
  onTestFinished(() => client.close())
  return { client, partitions }
}

const order = { connection: 'c', topic: 't', format: 'jsonl', keepTimestamp: true } as const
const lineOf = (n: number) => JSON.stringify({ ...(n % 3 === 0 ? {} : { key: `k${n % 17}` }), value: `v${n}`.padEnd(1_000, '.') })

function fileWith(lines: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-import-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const path = join(folder, 'records.jsonl')
  writeFileSync(path, `${lines.join('\n')}\n`)
  return path
}

describe('an import that fails halfway', () => {
  const lines = Array.from({ length: 3_000 }, (_, n) => lineOf(n))
  const wanted = lines.map(line => (JSON.parse(line) as { value: string }).value)

  it.each([
    ['lost', 9, false],
    ['written, unknown to the client', 1, true],
    ['written, unknown to the client', 7, true],
  ])('resumes without duplicate or missing records: a batch was %s (%i)', async (_what, atBatch, isWritten) => {
    const { client, partitions } = await clusterWith({ atBatch, isWritten })
    const path = fileWith(lines)
    const run = async (continueFrom?: ImportPosition) => {
      const reports: TransferProgress[] = []
      const { signal } = new AbortController()
      const about = continueFrom === undefined ? order : { ...order, continueFrom }
      const failure = await importRecords({
        check: await openEmptyCheck(client),
        client,
        request: { ...about, path },
        path,
        signal,
        emit: it => reports.push(it),
      }).then(
        () => undefined,
        (error: Error) => error.message,
      )
      return { failure, last: reports.at(-1) }
    }
    const first = await run()
    expect(first.failure).toMatch(
      /unexpected error.* [\d,]+ records were imported; line [\d,]+ is the first that may be missing\.$/,
    )
    expect(first.last?.records).toBeLessThan(lines.length)
    expect(first.last?.bytes).toBeGreaterThan(0)
    const before = partitions.flatMap(it => it.values).length
    expect(before).toBeLessThan(lines.length)
    const second = await run(first.last?.position)
    expect(second.failure).toBeUndefined()
    expect(second.last).toMatchObject({ done: true, records: lines.length, line: lines.length + 1 })
    const written = partitions.flatMap(it => it.values)
    expect(written).toHaveLength(lines.length)
    const distinct = new Set(written)
    expect(wanted.filter(value => !distinct.has(value))).toEqual([])
    // Each partition keeps the order of the file.
    const position = new Map(wanted.map((value, at) => [value, at]))
    for (const { values } of partitions) {
      const positions = values.map(value => position.get(value) ?? -1)
      expect(positions.join()).toBe(positions.toSorted((a, b) => a - b).join())
    }
  })

  it('reports the acknowledged records when it is stopped', async () => {
    const stop = new AbortController()
    const { client, partitions } = await clusterWith({ atBatch: -1, isWritten: true, onBatch: () => stop.abort() })
    const path = fileWith(lines)
    const reports: TransferProgress[] = []
    const job = { check: await openEmptyCheck(client), client, path, request: { ...order, path }, signal: stop.signal }
    await expect(importRecords({ ...job, emit: it => reports.push(it) })).rejects.toThrow('aborted')
    expect(reports.at(-1)).toMatchObject({ done: false, records: partitions.flatMap(it => it.values).length })
  })

  it('resumes from the position before its first record, although the brokers have forgotten its producer', async () => {
    const { client, partitions } = await clusterWith({ atBatch: 2, isWritten: true, forgetsProducers: true })
    const path = fileWith(lines.slice(0, 900))
    let continueFrom: ImportPosition | undefined
    const emit = ({ position }: TransferProgress) => {
      if (partitions.every(it => it.values.length === 0)) continueFrom ??= position
    }
    const job = { check: await openEmptyCheck(client), client, path, signal: new AbortController().signal, emit }
    const request = { ...order, path, resumeFile: { path: 'unused', fields: { version: 6 } } }
    await expect(importRecords({ ...job, request })).rejects.toThrow('unexpected error')
    await importRecords({ ...job, request: { ...request, continueFrom } })
    expect(partitions.flatMap(it => it.values).toSorted()).toEqual(wanted.slice(0, 900).toSorted())
  })

  it('resumes a file that has the newest record first', async () => {
    const { client, partitions } = await clusterWith({ atBatch: 2, isWritten: true })
    const values = wanted.slice(0, 900)
    const path = fileWith(values.map((value, offset) => JSON.stringify({ partition: 0, offset, value })).toReversed())
    const reports: TransferProgress[] = []
    const emit = (progress: TransferProgress) => void reports.push(progress)
    const job = { check: await openEmptyCheck(client), client, path, signal: new AbortController().signal, emit }
    await expect(importRecords({ ...job, request: { ...order, path } })).rejects.toThrow('were imported in offset order')
    await importRecords({ ...job, request: { ...order, path, continueFrom: reports.at(-1)?.position as ImportPosition } })
    expect(partitions[0]?.values).toEqual(values)
  })

  it('resumes with the partitioner of its first attempt', async () => {
    const { client, partitions } = await clusterWith({ atBatch: 2, isWritten: true })
    const keys = Array.from({ length: 30 }, (_, n) => `k${n}`)
    const path = fileWith(keys.map(key => JSON.stringify({ key, value: key })))
    const reports: TransferProgress[] = []
    const emit = (progress: TransferProgress) => void reports.push(progress)
    const job = { check: await openEmptyCheck(client), client, path, signal: new AbortController().signal, emit }
    await expect(importRecords({ ...job, request: { ...order, path, partitioner: 'crc32' } })).rejects.toThrow('unexpected error')
    await importRecords({ ...job, request: { ...order, path, continueFrom: reports.at(-1)?.position as ImportPosition } })
    expect(partitions.map(it => it.values)).toEqual([0, 1, 2].map(partition => keys.filter(key => crc32(key) % 3 === partition)))
  })

  it('resumes with the records of one topic of the file', async () => {
    const { client, partitions } = await clusterWith({ atBatch: 2, isWritten: true })
    const path = fileWith(wanted.slice(0, 900).map((value, n) => JSON.stringify({ topic: n % 3 === 0 ? 'other' : 't', value })))
    const reports: TransferProgress[] = []
    const emit = (progress: TransferProgress) => void reports.push(progress)
    const job = { check: await openEmptyCheck(client), client, path, signal: new AbortController().signal, emit }
    const request = { ...order, path }
    await expect(importRecords({ ...job, request })).rejects.toThrow('is the first that may be missing')
    await importRecords({ ...job, request: { ...request, continueFrom: reports.at(-1)?.position as ImportPosition } })
    expect(partitions.flatMap(it => it.values).toSorted()).toEqual(wanted.filter((_, n) => n < 900 && n % 3 !== 0).toSorted())
    expect(reports.at(-1)?.notes).toEqual(['This topic did not receive the file’s 300 other records (“other”).'])
  })

  it('does not resume in a different cluster, or if the start of the file has changed', async () => {
    const { client, partitions } = await clusterWith({ atBatch: 9, isWritten: false })
    const path = fileWith(lines)
    const reports: TransferProgress[] = []
    const { signal } = new AbortController()
    const emit = (progress: TransferProgress) => void reports.push(progress)
    await expect(
      importRecords({ check: await openEmptyCheck(client), client, request: { ...order, path }, path, signal, emit }),
    ).rejects.toThrow('is the first that may be missing')
    const before = partitions.map(it => it.values.length)
    const continueFrom = reports.at(-1)?.position as ImportPosition
    const other = await clusterWith({ atBatch: -1, isWritten: false }, 'other')
    const resuming = { check: await openEmptyCheck(client), request: { ...order, path, continueFrom }, path, signal, emit }
    await expect(importRecords({ ...resuming, client: other.client })).rejects.toThrow('but is now cluster other')
    expect(other.partitions.flatMap(it => it.values)).toEqual([])
    for (const changed of [lines.with(1, lineOf(5)), lines.slice(0, 10)]) {
      writeFileSync(path, changed.join('\n'))
      const again = importRecords({ ...resuming, client })
      await expect(again).rejects.toThrow('the imported part of the file has changed in the meantime')
    }
    expect(partitions.map(it => it.values.length)).toEqual(before)
  })
})

async function openTestWriter(client: KafkaClient, earlier: ImportPosition['partitions'] = []) {
  const gate = await WriteGate.open(await openEmptyCheck(client), { audience: 'script' })
  const rules = { placement: gate.placement, partitionCount: 3, keyless: [0] }
  const writer = await openWriter({ client, topic: 't', rules, earlier, signal: new AbortController().signal })
  const toItem = async (partition: number, line: number) => ({
    line,
    record: await gate.admitOrThrow({ partition, key: null, value: null, headers: [] }),
  })
  return { writer, toItem }
}

it('finds the records of a partition that was first written after the last report', async () => {
  const { client } = await clusterWith({ atBatch: -1, isWritten: false })
  const { signal } = new AbortController()
  const { writer, toItem } = await openTestWriter(client)
  const write = async (partition: number) => writer.write([[await toItem(partition, 1)]])
  await write(0)
  const position = writer.position()
  await write(2)
  await writer.close()
  const arrived = await countWrittenRecords({ client, topic: 't', position, signal, unknownOutcome: () => new Error('unknown') })
  expect([arrived.get(0), arrived.get(2)]).toEqual([1, 1])
})

it('counts the last lines as written if an earlier attempt has written them', async () => {
  const { client } = await clusterWith({ atBatch: -1, isWritten: false })
  const { writer, toItem } = await openTestWriter(client, [{ partition: 2, records: 1, sum: 0, unsureAfter: null }])
  const items = [await toItem(0, 1), await toItem(2, 2)]
  await writer.write([items], { beginsAgain: true })
  await writer.close()
  expect([writer.records, writer.line]).toEqual([2, 3])
})

it.each([
  ['records', lineOf],
  ['ambiguous objects', () => '{"id":1}'],
])('names an invalid line, however late among %s, and writes nothing', async (_name, createLine) => {
  const { client, partitions } = await clusterWith({ atBatch: -1, isWritten: false })
  const path = fileWith([...Array.from({ length: 5_000 }, (_, n) => createLine(n)), 'broken'])
  const { signal } = new AbortController()
  const importing = importRecords({
    check: await openEmptyCheck(client),
    client,
    request: { ...order, path },
    path,
    signal,
    emit: () => undefined,
  })
  await expect(importing).rejects.toThrow('line 5001: not JSON')
  expect(partitions.flatMap(it => it.values)).toEqual([])
})
