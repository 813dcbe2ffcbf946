import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { createClient } from '../../../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { createDirectoryNetwork } from '../../../../src-main/log-files/directory-network.ts'
import { openDirectoryFiles } from '../../../../src-main/log-files/opened-directory.ts'
import { runsOf, watchTopicStorage } from '../../../../src-main/storage-inspection/segments/topic-storage.ts'
import { unpackRecording } from '../../../helpers/data/recorded-directories.ts'

const recording = unpackRecording('kafka')
afterAll(() => recording.remove())

describe('the files of a topic', () => {
  it('are the segments of all partitions of a directory that Apache Kafka wrote', async () => {
    const env = nodeEnv()
    const client = createClient(
      { bootstrap: 'log-directory:9092', clientId: 'test' },
      { ...env, network: createDirectoryNetwork(recording.clean, env) },
    )
    const opened = openDirectoryFiles(recording.clean)
    const abort = new AbortController()
    const sources = {
      files: (_: number, topic: string, at: number) => opened.partition(topic, at),
      nowMs: () => 0,
      signal: abort.signal,
    }
    const replicas = []
    let isFirst = true
    for await (const item of watchTopicStorage(client, 'orders', sources)) {
      expect(item.partitionCount).toBe(2)
      // The UI needs the number of partitions before their files have been read.
      if (isFirst) expect(item.replicas).toEqual([])
      isFirst = false
      replicas.push(...item.replicas)
      if (item.isComplete) break
    }
    abort.abort()
    await client.close()
    const sizes = replicas.map(({ partition, runs }) => [
      partition,
      runs.map(({ baseOffset, sizeBytes }) => [baseOffset, sizeBytes]),
    ])
    expect(sizes).toEqual([0, 1].map(partition => [partition, logSizes(join(recording.clean, `orders-${partition}`))]))
  })

  it('joins neighbours in the same state if there are very many segments', () => {
    const segments = Array.from({ length: 10 }, (_, index) => ({ baseOffset: index, sizeBytes: 5 }))
    const states = segments.map((_, index) => (index < 3 ? 'deletable' : index === 9 ? 'active' : 'sealed') as 'sealed')
    expect(runsOf(segments, states, 10)).toHaveLength(10)
    expect(
      runsOf(segments, states, 4).map(({ baseOffset, state, sizeBytes, count }) => [baseOffset, state, sizeBytes, count]),
    ).toEqual([
      [0, 'deletable', 15, 3],
      [3, 'sealed', 15, 3],
      [6, 'sealed', 15, 3],
      [9, 'active', 5, 1],
    ])
  })
})

const logSizes = (directory: string): number[][] =>
  readdirSync(directory)
    .filter(name => name.endsWith('.log'))
    .sort()
    .map(name => [Number.parseInt(name, 10), statSync(join(directory, name)).size])
