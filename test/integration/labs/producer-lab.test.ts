import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { FollowedRecord, ProducerLabItem } from '../../../src-main/contract/views/lab-producer.ts'
import { createLabRoom } from '../../../src-main/learning/labs/lab-room.ts'
import { createPracticeCluster } from '../../../src-main/learning/labs/practice-cluster.ts'
import type { ProducerLabSettings } from '../../../src-main/learning/labs/producer/load.ts'
import { producerLabHandlers } from '../../../src-main/learning/labs/producer/producer-lab-handlers.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'

const settings: ProducerLabSettings = {
  recordsPerSecond: 500,
  recordBytes: 200,
  keys: 'many',
  batchSize: 16_384,
  lingerMs: 0,
  compression: 'none',
  acks: 'all',
  inFlightMax: 5,
  isIdempotent: true,
  partitioner: 'byKey',
  answerDelayMs: 0,
}

it('shows what the settings of a running producer do, and follows one record to its offset', async () => {
  const cluster = createPracticeCluster(join(projectFolder, 'out', 'main'))
  const room = createLabRoom(cluster)
  onTestFinished(() => room.close())
  const lab = producerLabHandlers(room)
  const ending = new AbortController()
  const context = { signal: ending.signal, caller: { id: 'test', onClose: () => undefined } }
  const items = lab['labs.produce'](settings, context)[Symbol.asyncIterator]()
  const until = async (isWanted: (item: ProducerLabItem) => boolean): Promise<ProducerLabItem> => {
    for (;;) {
      const { value, done } = await items.next()
      if (done === true) throw new Error('the lab ended')
      if (isWanted(value)) return value
    }
  }

  const first = await until(({ lanes }) => lanes.every(lane => lane.endOffset > 0))
  expect(first.lanes).toHaveLength(6)
  expect(first.figures.requestsPerSecond).toBeGreaterThan(0)

  await lab['labs.changeProducer']({ ...settings, recordsPerSecond: 5_000, lingerMs: 200, compression: 'zstd' }, context)
  await until(({ figures }) => (figures.recordsPerBatch ?? 0) > 20 && figures.wireBytesPerSecond < figures.bytesPerSecond / 2)

  let followed: FollowedRecord | undefined
  const following = lab['labs.followRecord'](undefined, context)
  for await (const record of following) followed = record
  expect(followed).toMatchObject({ failure: null, placed: { because: 'key' }, sent: { compression: 'zstd' } })
  expect(followed?.acknowledged?.offset).toBeGreaterThanOrEqual(0)

  const { faults } = await cluster.open()
  const faultsOn = () => faults.list().filter(({ ended }) => ended === null)
  for (const answerDelayMs of [20, 50]) await lab['labs.changeProducer']({ ...settings, answerDelayMs }, context)
  await until(() => faultsOn().some(({ hits }) => (hits ?? 0) > 0))
  expect(faultsOn().map(({ fault }) => fault.delay)).toEqual(['50ms'])

  ending.abort()
  // What the lab had already reported still arrives.
  await expect(until(() => false)).rejects.toThrow('aborted')
  await expect(lab['labs.changeProducer'](settings, context)).rejects.toThrow('is not running')
})
