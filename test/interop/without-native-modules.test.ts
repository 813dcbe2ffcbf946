// With --no-addons, Node rejects every native module, as a policy or a missing library would.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { compressionNames } from '../../broker-core/kafka/env/codec.ts'
import { createWithKafkajs } from '../helpers/clients/kafkajs-topic.ts'
import { kcat } from '../helpers/clients/kcat.ts'
import { projectFolder, removeDataFolder, startServe } from '../helpers/app/serve-process.ts'

const findWarnings = (stderr: string) => stderr.match(/cannot be loaded, so slower code is used/g)

it('kcat and the fallbacks read each other, and two brokers warn once', async () => {
  const serve = await startServe({ nodeArgs: ['--no-addons'], args: ['--brokers', '2', '--no-ui'] })
  onTestFinished(() => serve.stop().then(() => removeDataFolder(serve.dataFolder)))
  const lines = Array.from({ length: 9_000 }, (_, number) => `{"order":${number},"status":"paid"}\n`).join('')
  for (const [index, produced] of compressionNames.entries()) {
    // A topic with another codec makes the broker recompress.
    const topic = compressionNames[(index + 1) % compressionNames.length]!
    const configEntries = [{ name: 'compression.type', value: topic === 'none' ? 'uncompressed' : topic }]
    await createWithKafkajs(serve.bootstrap, { topic, numPartitions: 1, configEntries })
    const target = ['-b', serve.bootstrap, '-t', topic]
    expect(await kcat(['-P', ...target, '-z', produced], lines)).toMatchObject({ status: 0 })
    const consumed = await kcat(['-C', ...target, '-c', '9000', '-e', '-X', 'check.crcs=true', '-d', 'fetch'])
    expect(consumed.stdout).toBe(lines)
    expect(consumed.stderr).toContain(`, ${topic === 'none' ? 'uncompressed' : topic})`)
  }
  expect(findWarnings(serve.stderr())).toHaveLength(1)
})

it('a program with two test clusters gets one warning, on stderr', async () => {
  const script = `
    const { startCluster } = require('./out/preload/library.cjs')
    for (const name of ['one', 'two']) startCluster().then(async cluster => {
      await cluster.produce(name, [{ value: name }])
      await cluster.stop()
    })`
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ['--no-addons', '-e', script], { cwd: projectFolder })
  expect(stdout).toBe('')
  expect(findWarnings(stderr)).toHaveLength(1)
})
