// How soon a test cluster is usable. Every round is a new process, as in a test suite.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { findMedians, repeat } from '../helpers/benchmarks/measure.mjs'

export const caption = 'starts one broker.'
export const parts = { start }

/** It runs in the release's directory, so that `brokerbench` resolves to that release. */
const program = `
  const figures = {}
  const note = (label, sinceMs) => (figures[label] = performance.now() - sinceMs)
  const start = performance.now()
  const [{ startCluster }, { Consumer, Producer }] = await Promise.all([import('brokerbench'), import('brokerbench/client')])
  const cluster = await startCluster({ topics: ['orders'] })
  const settings = { 'bootstrap.servers': cluster.bootstrap }
  for (const round of ['first', 'second', 'third']) {
    const producer = new Producer(settings)
    await producer.send({ topic: 'orders', value: round })
    if (round === 'first') note('from the import to the first produced record, ms', start)
    const consumer = new Consumer({ ...settings, 'group.id': 'billing', 'auto.offset.reset': 'earliest' })
    consumer.subscribe(['orders'])
    while ((await consumer.poll(100)).length === 0);
    if (round === 'first') note('from the import to a group’s first consumed record, ms', start)
    await Promise.all([producer.close(), consumer.close()])
    const beforeReset = performance.now()
    await cluster.reset()
    note(round === 'first' ? 'first reset, ms' : 'later reset, ms', beforeReset)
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
