import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { kcat } from '../helpers/clients/kcat.ts'
import { removeDataFolder, type ServeProcess, startServe } from '../helpers/app/serve-process.ts'
import { caughtUp, portsIn } from '../helpers/waiting/caught-up.ts'
import { createWithKafkajs } from '../helpers/clients/kafkajs-topic.ts'

const recordCount = 100_000
const partitions = 6

describe('kcat (librdkafka) against brokerbench serve', () => {
  let cluster: ServeProcess
  beforeAll(async () => {
    // A broker that a busy machine holds up is not fenced, after which kcat would send records twice.
    cluster = await startServe({ args: ['--brokers', '3', '--no-ui', '--override', 'broker.session.timeout.ms=60000'] })
  })
  afterAll(async () => {
    await cluster.stop()
    removeDataFolder(cluster.dataFolder)
  })

  it('lists three brokers and a controller', async () => {
    await caughtUp(portsIn(cluster.bootstrap))
    const listed = await kcat(['-L', '-b', cluster.bootstrap])
    expect(listed.stdout).toMatch(/3 brokers:/)
    for (const address of cluster.bootstrap.split(',')) expect(listed.stdout).toContain(address)
    expect(listed.stdout).toMatch(/\(controller\)/)
  })

  for (const codec of ['none', 'gzip', 'snappy', 'lz4', 'zstd']) {
    it(`reads ${recordCount} records back as they were produced with acks=all and ${codec}`, async () => {
      const topic = `round-trip-${codec}`
      await createTopic(cluster.bootstrap, topic)
      const lines = Array.from({ length: recordCount }, (_, index) => `key-${index % 977}:${codec} value ${index}`)
      const produced = await kcat(
        ['-P', '-b', cluster.bootstrap, '-t', topic, '-K:', '-z', codec, '-X', 'acks=all'],
        `${lines.join('\n')}\n`,
      )
      expect(produced.stderr).not.toMatch(/ERROR|failed/i)
      expect(produced.status).toBe(0)
      const read = await kcat(['-C', '-b', cluster.bootstrap, '-t', topic, '-K:', '-o', 'beginning', '-e', '-q'])
      const found = read.stdout.trimEnd().split('\n')
      expect(found.length).toBe(recordCount)
      expect(found.toSorted()).toEqual(lines.toSorted())
    })
  }

  it('after kill -9 of the whole process, the next start has every acknowledged record', async () => {
    const topic = 'survives-a-kill'
    await createTopic(cluster.bootstrap, topic)
    const lines = Array.from({ length: 20_000 }, (_, index) => `value ${index}`)
    const produced = await kcat(['-P', '-b', cluster.bootstrap, '-t', topic, '-X', 'acks=all'], `${lines.join('\n')}\n`)
    expect(produced.status).toBe(0)
    await cluster.stop('SIGKILL')
    cluster = await startServe({ args: ['--brokers', '3', '--no-ui'], dataFolder: cluster.dataFolder })
    // A partition ends at its high watermark, which is the one of the last checkpoint until the followers have fetched.
    const read = async () =>
      new Set(
        (await kcat(['-C', '-b', cluster.bootstrap, '-t', topic, '-o', 'beginning', '-e', '-q'])).stdout.trimEnd().split('\n'),
      )
    await expect.poll(read).toEqual(new Set(lines))
  })
})

const createTopic = (bootstrap: string, topic: string) =>
  createWithKafkajs(bootstrap, { topic, numPartitions: partitions, replicationFactor: 3 })
