import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import type { ExperimentItem, ExperimentView } from '../../../src-main/contract/views/labs.ts'
import { experiments } from '../../../src-main/learning/labs/experiments/all-experiments.ts'
import { createLabRoom } from '../../../src-main/learning/labs/lab-room.ts'
import type { Lab } from '../../../src-main/learning/labs/lab-room.ts'
import { createPracticeCluster } from '../../../src-main/learning/labs/practice-cluster.ts'
import { projectFolder } from '../../helpers/serve-process.ts'

/** By variant: the prediction that comes true, and a part of what was measured where the choice alone does not tell variants apart. */
type Expected = readonly [variant: number, choice: string, measured?: string]

/** Variants that restart brokers take seconds: of those, only what shows the point is run. */
const expected: Readonly<Record<string, readonly Expected[]>> = {
  'same-key': [
    [0, 'move'],
    [2, 'stay'],
  ],
  'two-groups': [
    [0, 'all'],
    [1, 'half'],
  ],
  'new-group': [
    [0, 'new', 'order 4.'],
    [1, 'all'],
    [2, 'rest', 'orders 3, 4.'],
  ],
  'lost-acknowledgement': [
    [0, 'once'],
    [1, 'twice'],
  ],
  'order-under-retries': [
    [0, 'kept'],
    [1, 'changed'],
    [2, 'kept'],
  ],
  'dying-leader': [
    [0, 'kept'],
    [1, 'lost'],
  ],
  'high-watermark': [[1, 'one', 'had 3 orders before it died, and has 1 now']],
  'min-insync-replicas': [
    [0, 'refuses'],
    [1, 'takes'],
    [3, 'takes', 'no consumer got it until the other replica was back'],
  ],
  'leader-order': [[0, 'first']],
  'unclean-election': [
    [0, 'waits', '2 of 2'],
    [1, 'lost', '1 of 2'],
  ],
  controller: [[0, 'writes']],
  'raise-replication-factor': [[0, 'all']],
  'new-broker': [[1, 'some']],
  'idle-consumer': [
    [0, 'nothing'],
    [1, 'own'],
  ],
  assignors: [
    [0, 'move', 'which kept their owner'],
    [1, 'move'],
    [2, 'stay', 'Consumption paused in 6 others'],
    [3, 'stay', 'No other partition had to stop'],
  ],
  'max-poll-interval': [
    [0, 'twice', 'rejected the commit of Ada'],
    [1, 'once'],
  ],
  'growing-lag': [
    [0, 'no', 'the lag is 8'],
    [1, 'yes', 'the lag is 1'],
    [2, 'yes'],
  ],
  delivery: [
    [0, 'none'],
    [1, 'two'],
    [2, 'one'],
  ],
  'worker-pool': [
    [0, 'lost', 'Order 2'],
    [1, 'twice', 'order 3'],
    [2, 'once'],
  ],
  'killed-copy': [
    [0, 'six'],
    [1, 'four'],
    [2, 'six'],
  ],
  'zombie-producer': [
    [0, 'second', 'PRODUCER_FENCED'],
    [1, 'both'],
  ],
  compaction: [
    [0, 'latest'],
    [1, 'nothing'],
    [2, 'nothing', 'The topic is empty'],
  ],
  'four-workers': [
    [0, 'four', 'and 1 of 4 consumers'],
    [1, 'one'],
    [2, 'some', '2 of 4 members'],
  ],
  'dying-worker': [
    [0, 'at-once', 'as delivery 2'],
    [1, 'lock', 'as delivery 2'],
    [2, 'lock', 'Ada got INVALID_RECORD_STATE'],
  ],
  // The defaults come last: the settings of the group must not outlive a run.
  'poison-record': [
    [1, 'letter', 'after 3 deliveries'],
    [2, 'letter', 'after 1 delivery'],
    [0, 'dropped', 'after 5 deliveries'],
  ],
}

describe('experiments, on one practice cluster', () => {
  const room = createLabRoom(createPracticeCluster(join(projectFolder, 'out', 'main')))
  afterAll(() => room.close())

  for (const { view, lab } of experiments)
    it(view.title, async () => {
      expect(expected[view.name], `${view.name} has a row above`).toBeDefined()
      const variants = expected[view.name] ?? []
      for (const [variant, choice, measured = ''] of variants) {
        const items = await itemsOf(lab(variant))
        expect(strangers(view, items)).toEqual([])
        if (view.name === 'dying-leader' && variant === 0) expect(stepsAbout('Order 2', items)).toEqual(lifeOfOrder)
        const outcome = { kind: 'outcome', choice, text: expect.stringContaining(measured) }
        expect(items.at(-1), view.variants[variant]?.title).toMatchObject(outcome)
      }
    })

  it('an abandoned run stops at once, and leaves nothing for the next one', async () => {
    const [left, next] = ['idle-consumer', 'same-key'].map(name => experiments.find(({ view }) => view.name === name)?.lab(0))
    const leaving = new AbortController()
    const seen: ExperimentItem[] = []
    const leave = async () => {
      for await (const item of room.run(left as Lab<ExperimentItem>, leaving.signal)) {
        seen.push(item)
        leaving.abort(new Error('left'))
      }
    }
    await expect(leave()).rejects.toThrow('left')
    expect(seen.map(item => item.kind)).not.toContain('outcome')
    expect((await itemsOf(next)).at(-1)).toMatchObject({ kind: 'outcome', choice: 'move' })
  })

  async function itemsOf(lab: Lab<ExperimentItem> | undefined): Promise<readonly ExperimentItem[]> {
    const items: ExperimentItem[] = []
    if (lab !== undefined) for await (const item of room.run(lab, new AbortController().signal)) items.push(item)
    return items
  }
})

const lifeOfOrder = ['reaches the leader', 'is sent again', 'is replicated', 'is acknowledged']

const stepsAbout = (order: string, items: readonly ExperimentItem[]): readonly string[] =>
  items.flatMap(({ kind, text }) => (kind === 'step' && text.startsWith(order) ? [text.slice(order.length + 1)] : []))

/** Actors without a lane, and outcomes without a prediction: the UI could not show them. */
function strangers({ actors, choices }: ExperimentView, items: readonly ExperimentItem[]): readonly string[] {
  return items.flatMap(item => {
    if (item.kind === 'outcome') return choices.some(({ id }) => id === item.choice) ? [] : [item.choice]
    return [item.actor, item.to ?? item.actor].filter(actor => !actors.includes(actor))
  })
}
