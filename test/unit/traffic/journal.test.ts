import { expect, it } from 'vitest'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { emptyEntry, Journal, journalBytes } from '../../../broker-core/traffic/journal/journal.ts'
import { RequestHold } from '../../../broker-core/traffic/journal/request-hold.ts'

it('shares entries and names through its memory, and reports an overflow', () => {
  const memory = new SharedArrayBuffer(journalBytes(1))
  const broker = new Journal(memory)
  const host = new Journal(memory)
  const entry = { ...emptyEntry, topic: broker.intern('größe'), atMs: 1 }
  const row = broker.add(entry)
  expect(host.entries()).toEqual([entry])
  broker.answer(row, 0, 2, 7)
  expect(host.entries()).toEqual([{ ...entry, code: 0, answeredMs: 2, offset: 7 }])
  expect(host.names().get(entry.topic)).toBe('größe')
  expect(host.hasOverflowed).toBe(false)
  expect(broker.add(entry)).toBe(-1)
  expect(host.hasOverflowed).toBe(true)
})

it.each(['proceed', 'discard'] as const)('holds requests at every broker from the awaited event until "%s"', async held => {
  const memory = new SharedArrayBuffer(journalBytes(0))
  const { timers } = nodeEnv()
  const host = new RequestHold(memory)
  const first = new RequestHold(memory)
  const second = new RequestHold(memory)
  host.arm('before-commit', 5)
  first.trigger('after-commit', [5])
  first.trigger('before-commit', [6])
  expect(first.wait(timers)).toBeUndefined()
  first.trigger('before-commit', [6, 5])
  const waiting = [first.wait(timers), second.wait(timers)]
  host.release(held)
  expect(await Promise.all(waiting.map(it => Promise.resolve(it)))).toEqual([held === 'proceed', held === 'proceed'])
  expect(first.wait(timers)).toBeUndefined()
})
