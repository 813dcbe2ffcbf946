// How soon a test cluster is usable. Every round is a new process, as in a test suite.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { findMedians, repeat } from './measure.mjs'

export const parts = { start }

/** It runs in the release's directory, so that `brokerbench` resolves to that release. */
const program = `
  const now = () => [performance.now(), (process.cpuUsage().user + process.cpuUsage().system) / 1000]
  const figures = {}
  const note = (name, [wallMs, cpuMs]) => Object.assign(figures, { [name + ', ms']: now()[0] - wallMs, [name + ', CPU ms']: now()[1] - cpuMs })
  const start = now()
  const [{ startCluster }, { Consumer, Producer }] = await Promise.all([import('brokerbench'), import('brokerbench/client')])
  const cluster = await startCluster({ topics: ['orders'] })
  const settings = { 'bootstrap.servers': cluster.bootstrap }
  for (const round of ['first', 'second', 'third']) {
    const producer = new Producer(settings)
    await producer.send({ topic: 'orders', value: round })
    if (round === 'first') note('from import to the first acknowledged record', start)
    const consumer = new Consumer({ ...settings, 'group.id': 'billing', 'auto.offset.reset': 'earliest' })
    consumer.subscribe(['orders'])
    while ((await consumer.poll(100)).length === 0);
    if (round === 'first') note('from import to the first record of a group', start)
    await Promise.all([producer.close(), consumer.close()])
    const beforeReset = now()
    await cluster.reset()
    if (round !== 'second') note(round + ' reset()', beforeReset)
  }
  await cluster.stop()
  console.log(JSON.stringify(figures))`

/** The first round fills V8's code cache and is not counted. */
async function start(run) {
  const [, ...rounds] = await repeat(run.scale(7) + 1, async () => {
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { cwd: run.checkout })
    return JSON.parse(stdout)
  })
  return findMedians(rounds)
}
