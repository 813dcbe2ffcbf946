import { describe, expect, it, onTestFinished } from 'vitest'
import { createClient } from '../../../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { openLogDirectory as openAsBroker } from '../../../../broker-core/broker/storage/directory/log-directory.ts'
import type { Log } from '../../../../broker-core/broker/storage/log.ts'
import type { PartitionLog } from '../../../../broker-core/broker/storage/partition-log.ts'
import { compactionForecast, storageForecastRequest, topicForecastRequest } from '../../../../src-main/contract/calls/storage.ts'
import type { CompactionForecastItem } from '../../../../src-main/contract/views/forecast.ts'
import { createDirectoryNetwork } from '../../../../src-main/log-files/directory-network.ts'
import { openDirectoryFiles } from '../../../../src-main/log-files/opened-directory.ts'
import { forecastCompaction } from '../../../../src-main/storage-inspection/forecast/compaction-forecast.ts'
import { buildCompactionRequest } from '../../../../src-main/storage-inspection/forecast/worker-forecast.ts'
import type { ForecastSources } from '../../../../src-main/storage-inspection/forecast/forecast-sources.ts'
import { SegmentTimes } from '../../../../src-main/storage-inspection/forecast/stored-replica.ts'
import { forecastStorage } from '../../../../src-main/storage-inspection/forecast/storage-forecast.ts'
import { forecastTopic } from '../../../../src-main/storage-inspection/forecast/topic-forecast.ts'
import { firstMs, unpackRecording, type RecordedBy } from '../../../helpers/data/recorded-directories.ts'
import { readAll } from '../../../helpers/fakes/storage-env.ts'

const { signal } = new AbortController()
const settings = {
  'cleanup.policy': 'compact,delete',
  'retention.ms': '-1',
  'min.cleanable.dirty.ratio': '0',
  'file.delete.delay.ms': '0',
}
const env = nodeEnv({ logger: { write: () => undefined } })

/** The forecast sources of a directory that was opened without a broker. */
function sourcesOf(path: string): ForecastSources {
  const directory = openDirectoryFiles(path)
  const client = createClient(
    { bootstrap: 'log-directory:9092', clientId: 'test' },
    { ...env, network: createDirectoryNetwork(path, env) },
  )
  onTestFinished(() => client.close())
  return {
    client,
    signal,
    nowMs: Date.now,
    storedSettings: () => ({}),
    groups: () => Promise.resolve([]),
    times: new SegmentTimes(),
    files: (_broker, topic, partition) => directory.partition(topic, partition),
  }
}

/** The directory in a broker that has run for a while: everything is replicated, and old producers have expired. */
function openedByBroker(path: string, clock = env.clock) {
  const { clusterId, nodeId } = openDirectoryFiles(path)
  const opened = openAsBroker({ path, clusterId: clusterId ?? '', nodeId, configOf: () => settings }, { ...env, clock })
  onTestFinished(() => opened.abandon())
  for (const log of opened.logs()) {
    log.advanceHighWatermark(log.logEndOffset)
    ;(log as Log).expireProducers()
  }
  return opened
}

const sizeOf = (log: PartitionLog | undefined) => ({
  bytes: log?.sizeBytes,
  records: log === undefined ? 0 : readAll(log).length,
})

describe.each<[RecordedBy, 'clean' | 'killed']>([
  ['kafka', 'clean'],
  ['kafka', 'killed'],
  ['brokerbench', 'clean'],
  ['brokerbench', 'killed'],
])('a directory of %s, %s', (by, state) => {
  it('is compacted by the next broker as forecast, and then deleted as forecast', async () => {
    const recording = unpackRecording(by)
    onTestFinished(() => recording.remove())
    const path = recording[state]
    const sources = sourcesOf(path)
    const topics = openDirectoryFiles(path)
      .topics()
      .filter(({ name }) => name !== '__cluster_metadata')
      .flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })))
    const forecasts = []
    for (const at of topics) {
      const items: CompactionForecastItem[] = []
      const request = await buildCompactionRequest(
        compactionForecast.parse({ connection: 'opened', ...at, set: settings }),
        sources,
      )
      await forecastCompaction(request, { env, signal, emit: item => items.push(item) })
      const retained = { ...settings, 'retention.ms': '1000' }
      const { tried } = await forecastStorage(
        storageForecastRequest.parse({ connection: 'opened', ...at, set: retained }),
        sources,
      )
      forecasts.push({ ...at, compaction: items.at(-1)?.result, deletion: tried?.deletion })
    }
    expect(forecasts.length).toBeGreaterThan(2)
    const ofMetadata = { connection: 'opened', topic: '__cluster_metadata', partition: 0 }
    expect(await forecastStorage(storageForecastRequest.parse(ofMetadata), sources)).toMatchObject({ now: null, brokerId: null })
    const broker = openedByBroker(path)
    const before = topics.map(at => sizeOf(broker.log(at.topic, at.partition)))
    broker.runCompaction()
    for (const [index, { topic, partition, compaction, deletion }] of forecasts.entries()) {
      const log = broker.log(topic, partition)
      const after = sizeOf(log)
      const lost = (field: 'bytes' | 'records') => (compaction?.before[field] ?? 0) - (compaction?.after[field] ?? 0)
      expect({ bytes: lost('bytes'), records: lost('records') }).toEqual({
        bytes: (before[index]?.bytes ?? 0) - (after.bytes ?? 0),
        records: (before[index]?.records ?? 0) - after.records,
      })
      log?.reconfigure({ ...settings, 'retention.ms': '1000' })
      broker.runRetention()
      expect(log?.logStartOffset).toBe(deletion?.logStart)
    }
  })
})

describe('a whole topic', () => {
  it('loses what is forecast from its files, and in the end what is forecast without them', async () => {
    const recording = unpackRecording('kafka')
    onTestFinished(() => recording.remove())
    const nowMs = () => firstMs + 130_000
    const committed = [0, 1].map(partition => ({ topic: 'orders', partition, offset: 15, metadata: null }))
    const group = { group: 'slow', state: 'Empty', type: 'classic', protocolType: 'consumer', coordinatorId: 1, error: null }
    const groups = () => Promise.resolve([{ ...group, committed }])
    const sources = { ...sourcesOf(recording.clean), nowMs, groups }
    const retained = { 'cleanup.policy': 'delete', 'retention.ms': '60000' }
    const order = topicForecastRequest.parse({ connection: 'opened', topic: 'orders', set: retained })
    const byFiles = await forecastTopic(order, sources)
    const byOffsets = await forecastTopic(order, { ...sources, files: undefined })

    const broker = openedByBroker(recording.clean, { ...env.clock, nowMs })
    const logs = [0, 1].map(partition => broker.log('orders', partition) as PartitionLog)
    const total = (field: 'sizeBytes' | 'logStartOffset') => logs.reduce((sum, log) => sum + log[field], 0)
    const bytesBefore = total('sizeBytes')
    for (const log of logs) log.reconfigure({ ...settings, ...retained })
    broker.runRetention()
    expect(total('logStartOffset')).toBe(40)
    expect(byFiles).toMatchObject({
      basis: 'files',
      tried: { partitions: 2, records: 40, bytes: bytesBefore - total('sizeBytes') },
    })
    expect(byFiles.tried?.groups).toEqual([{ group: 'slow', unreadRecords: 10 }])

    const isOld = (record: string) => Number(record.split(' ')[1]) < nowMs() - 60_000
    const old = ['orders-0', 'orders-1'].flatMap(name => recording.observed[name]?.all.filter(isOld) ?? [])
    expect(old.length).toBeGreaterThan(40)
    expect((byFiles.tried?.records ?? 0) + (byFiles.tried?.laterRecords ?? 0)).toBe(old.length)
    expect(byOffsets).toMatchObject({ basis: 'offsets', tried: { partitions: 2, records: old.length, laterRecords: 0 } })
  })
})
