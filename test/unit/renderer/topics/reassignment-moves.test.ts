import { describe, expect, it } from 'vitest'
import { parseThrottle } from '../../../../src-renderer/common/configs/typed-setting.ts'
import type { PartitionView } from '../../../../src-main/contract/views/topics.ts'
import {
  sumBytesToCopy,
  movedFraction,
  buildMoveLines,
  computeMoveProgress,
  toReassignments,
  parseReplicas,
} from '../../../../src-renderer/features/topics/partitions/reassignment-moves.ts'

const partition = (id: number, replicas: readonly number[], sizeBytes: number | null = 100): PartitionView => ({
  partition: id,
  leader: replicas[0] ?? -1,
  leaderEpoch: 0,
  replicas,
  inSync: replicas,
  adding: [],
  offline: [],
  leaderIsPreferred: true,
  startOffset: 0,
  endOffset: 0,
  lastStableOffset: 0,
  sizeBytes,
  followers: [],
  error: null,
})
const partitions = [partition(0, [1, 2]), partition(1, [2, 3], null)]

describe('manually entered replicas', () => {
  it('must be known brokers, each once', () => {
    expect(parseReplicas(' 3,1  2 ', [1, 2, 3])).toEqual({ ids: [3, 1, 2] })
    expect(parseReplicas('', [1]).error).toContain('at least one')
    expect(parseReplicas('1, x', [1]).error).toContain('“x”')
    expect(parseReplicas('4', [1]).error).toContain('Broker 4 does not exist')
    expect(parseReplicas('1 1', [1]).error).toContain('twice')
  })

  it('take precedence over the plan, and partitions in neither stay as they are', () => {
    const plan = {
      moves: [{ topic: 't', partition: 0, from: [1, 2], to: [1, 3] }],
      unchanged: 1,
    }
    const planned = buildMoveLines(partitions, plan, new Map(), [1, 2, 3])
    expect(planned.map(line => [line.to, line.isChanged, line.bytes])).toEqual([
      [[1, 3], true, 100],
      [[2, 3], false, 0],
    ])
    expect(toReassignments('t', planned)).toEqual([{ topic: 't', partition: 0, replicas: [1, 3] }])
    const typed = buildMoveLines(partitions, plan, new Map([[0, '2, 1']]), [1, 2, 3])
    expect([typed[0]?.to, typed[0]?.isChanged, typed[0]?.bytes]).toEqual([[2, 1], true, 0])
  })

  it('have the number of bytes to copy, if it is known', () => {
    const lines = buildMoveLines(partitions, undefined, new Map([[0, '1,2,3']]), [1, 2, 3])
    expect(sumBytesToCopy(lines)).toBe(100)
    expect(sumBytesToCopy(buildMoveLines(partitions, undefined, new Map([[1, '1']]), [1, 2, 3]))).toBeNull()
  })

  it('are moved with a throttle in megabytes, or in the unit entered', () => {
    expect([parseThrottle('500 kB/s').value, parseThrottle('2 MiB').value, parseThrottle('10 B').value]).toEqual([
      500_000,
      2_097_152,
      undefined,
    ])
    expect([parseThrottle('').value, parseThrottle('1.5').value, parseThrottle('0').value, parseThrottle('x').value]).toEqual([
      null,
      1_500_000,
      undefined,
      undefined,
    ])
  })
})

describe('progress of a reassignment', () => {
  const moves = [{ partition: 0, from: [1, 2], to: [1, 3] }]
  const going = { topic: 't', partition: 0, replicas: [1, 3, 2], adding: [3], removing: [2], doneBytes: 25, totalBytes: 100 }

  it('is moving, then reading back, then done or not as planned', () => {
    const phase = (ongoing: readonly (typeof going)[], now: readonly number[], isFresh: boolean) =>
      computeMoveProgress({ moves, ongoing, partitions: [partition(0, now)], isFresh })[0]?.phase
    expect(phase([going], [1, 3, 2], true)).toBe('moving')
    expect(phase([], [1, 2], false)).toBe('reading back')
    expect(phase([], [1, 3], true)).toBe('done')
    expect(phase([], [1, 2], true)).toBe('not as planned')
    const [cancelled] = computeMoveProgress({ moves, ongoing: [], partitions, isFresh: true })
    expect(cancelled === undefined ? null : movedFraction(cancelled)).toBe(0)
  })

  it('includes reassignments that were started elsewhere', () => {
    const [only] = computeMoveProgress({ moves: [], ongoing: [going], partitions, isFresh: true })
    expect([only?.from, only?.to, only === undefined ? null : movedFraction(only)]).toEqual([null, [1, 3], 0.25])
  })
})
