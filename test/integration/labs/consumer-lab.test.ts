import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { ConsumerLabItem } from '../../../src-main/contract/views/lab-consumer.ts'
import { consumerLabHandlers } from '../../../src-main/learning/labs/consumer/consumer-lab.ts'
import { createLabRoom } from '../../../src-main/learning/labs/lab-room.ts'
import { createPracticeCluster } from '../../../src-main/learning/labs/practice-cluster.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'

it('another member takes over from a killed one, and what was not committed is counted as repeated', async () => {
  const room = createLabRoom(createPracticeCluster(join(projectFolder, 'out', 'main')))
  onTestFinished(() => room.close())
  const lab = consumerLabHandlers(room, { sessionMs: 2_000, pollMs: 10_000 })
  const context = { signal: new AbortController().signal, caller: { id: 'test', onClose: () => undefined } }
  const settings = { protocol: 'classic', assignor: 'range', isStatic: false, partitions: 1, members: 1, commit: 'none' } as const
  const items = lab['labs.consumer'](settings, context)[Symbol.asyncIterator]()
  const until = async (isReached: (item: ConsumerLabItem) => boolean): Promise<ConsumerLabItem> => {
    for (;;) {
      const { value, done } = await items.next()
      if (done === true) throw new Error('the run ended')
      if (isReached(value)) return value
    }
  }

  await until(({ members }) => (members[0]?.processed ?? 0) >= 5)
  await lab['labs.consumerAct']({ kind: 'kill', member: 1 }, context)
  await lab['labs.consumerAct']({ kind: 'add' }, context)
  const { members: afterwards } = await until(({ members }) => members[0]?.state === 'killed')
  const processed = afterwards[0]?.processed ?? 0
  const gone = await until(({ members }) => members.length === 1)
  const caughtUp = await until(({ members, partitions }) => (members[0]?.processed ?? 0) > processed && partitions[0]?.lag === 0)

  expect(gone.news.map(({ kind }) => kind)).toContain('noticed')
  expect(caughtUp.members).toMatchObject([{ member: 2, partitions: [0] }])
  // More, if a busy machine makes the group give up the new member for a moment.
  expect(caughtUp.partitions[0]?.repeated).toBeGreaterThanOrEqual(processed)
  expect(caughtUp.partitions[0]?.missed).toBe(0)
  await items.return?.()
})
