import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type AssignableThread, assignTasks } from '../../../../../broker-core/broker/coordinator/groups/streams/assignor.ts'
import type { StreamsHeartbeat } from '../../../../../broker-core/broker/coordinator/groups/streams/commands.ts'
import { checkHeartbeat } from '../../../../../broker-core/broker/coordinator/groups/streams/request-checks.ts'
import { listTasks } from '../../../../../broker-core/broker/coordinator/groups/streams/tasks.ts'
import { resolveTopology, type SubtopologyRecord } from '../../../../../broker-core/broker/coordinator/groups/streams/topology.ts'
import { internalTopic, joinRequest, nameTasks, subtopology } from './streams-fixture.ts'

const withTopology = (...subtopologies: SubtopologyRecord[]) => ({ topology: { epoch: 0, subtopologies } })
const source = (parts: Partial<SubtopologyRecord> = {}) => subtopology('0', { sourceTopics: ['a'], ...parts })
const joining = (sourceTopics: number[], repartitionSourceTopics: number[]) => [
  { sourceTopics, sourceTopicRegex: [], repartitionSourceTopics },
]

describe('STR-01, STR-02: a heartbeat', () => {
  it.each<[string, Partial<StreamsHeartbeat>]>([
    ['memberId must not', { memberId: ' ' }],
    ['instanceId must not', { instanceId: '' }],
    ['epoch -3', { memberEpoch: -3, topology: null }],
    ['static member', { memberEpoch: -2, topology: null }],
    ['together', { memberEpoch: 1, topology: null, warmupTasks: null }],
    ['Only a joining', { memberEpoch: 1 }],
    ['rebalance timeout', { rebalanceTimeoutMs: -1 }],
    ['empty lists', { standbyTasks: [{ subtopologyId: '0', partitions: [0] }] }],
    ['its topology', { topology: null }],
    ['patterns', withTopology(source({ sourceTopicRegex: ['a.*'] }))],
  ])('is an invalid request: %s', (message, changes) => {
    expect(checkHeartbeat({ ...joinRequest, ...changes })).toEqual({
      error: 'INVALID_REQUEST',
      message: expect.stringContaining(message),
    })
  })

  it.each<[string, SubtopologyRecord[]]>([
    ['same id', [source(), source()]],
    ['at most 5000', Array.from({ length: 5001 }, (_, at) => ({ ...source(), subtopologyId: String(at) }))],
    ['__consumer_offsets', [source({ repartitionSinkTopics: ['__consumer_offsets'] })]],
    ['a b', [source({ stateChangelogTopics: [internalTopic('a b')] })]],
    ['no source topic', [subtopology('0', {})]],
    ['count of its own', [source({ stateChangelogTopics: [internalTopic('log', 3)] })]],
    ['negative', [source({ repartitionSourceTopics: [internalTopic('r', -1)] })]],
    ['copartition group', [source({ copartitionGroups: joining([1], []) })]],
  ])('has an invalid topology: %s', (message, subtopologies) => {
    const rejection = checkHeartbeat({ ...joinRequest, ...withTopology(...subtopologies) })
    expect(rejection).toEqual({ error: 'STREAMS_INVALID_TOPOLOGY', message: expect.stringContaining(message) })
  })
})

describe('STR-03: partition counts', () => {
  const toR = source({ repartitionSinkTopics: ['r'] })
  const fromR = (partitions: number, parts: Partial<SubtopologyRecord> = {}) =>
    subtopology('1', {
      repartitionSourceTopics: [internalTopic('r', partitions)],
      stateChangelogTopics: [internalTopic('log')],
      ...parts,
    })
  const joinedWithB = { sourceTopics: ['b'], copartitionGroups: joining([0], [0]) }
  const joinedWithS = {
    repartitionSourceTopics: [internalTopic('r'), internalTopic('s')],
    copartitionGroups: joining([], [0, 1]),
  }
  const toS = subtopology('2', { sourceTopics: ['b'], repartitionSinkTopics: ['s'] })
  const huge = 2 ** 31 - 1

  it.each<[string, SubtopologyRecord[], Record<string, number>, string]>([
    ['follow the largest input', [{ ...toR, sourceTopics: ['a', 'b'] }, fromR(0)], {}, 'create r:5 log:5'],
    ['can be fixed', [toR, fromR(7)], {}, 'create r:7 log:7'],
    ['are limited before any topic is created', [toR, fromR(huge)], {}, 'INVALID'],
    ['follow a joined source', [toR, fromR(0, joinedWithB)], {}, 'create r:5 log:5'],
    ['follow the largest joined repartition topic', [toR, fromR(0, joinedWithS), toS], {}, 'create r:5 s:5 log:5'],
    [
      'resolve in a cycle with a source',
      [{ ...toR, repartitionSourceTopics: [internalTopic('s')] }, fromR(0, { repartitionSinkTopics: ['s'] })],
      {},
      'create s:3 r:3 log:3',
    ],
    ['give the number of tasks', [toR, fromR(7)], { r: 7, log: 7 }, 'tasks 3 7'],
    ['allow a source as its own changelog', [source({ stateChangelogTopics: [internalTopic('a')] })], {}, 'tasks 3'],
    ['need all sources', [source({ sourceTopics: ['a', 'x'] })], {}, 'MISSING_SOURCE_TOPICS'],
    [
      'must agree between joined sources',
      [source({ sourceTopics: ['a', 'b'], copartitionGroups: joining([0, 1], []) })],
      {},
      'INCORRECTLY_PARTITIONED_TOPICS',
    ],
    ['must agree between a fixed count and a joined source', [toR, fromR(7, joinedWithB)], {}, 'INCORRECTLY_PARTITIONED_TOPICS'],
    ['must agree with an existing changelog', [toR, fromR(0)], { r: 3, log: 2 }, 'INCORRECTLY_PARTITIONED_TOPICS'],
    ['do not resolve in a cycle without a source', [fromR(0, { repartitionSinkTopics: ['r'] })], {}, 'INVALID'],
  ])('%s', (_, subtopologies, topics, expected) => {
    const existing = new Map(Object.entries({ a: 3, b: 5, ...topics }))
    const resolved = resolveTopology({ epoch: 0, subtopologies }, name => existing.get(name))
    const missing = resolved.missingTopics.map(it => `${it.name}:${it.partitions}`).join(' ')
    const tasks = [...resolved.subtopologies.values()].map(it => it.taskCount).join(' ')
    expect(missing ? `create ${missing}` : (resolved.problem?.status ?? `tasks ${tasks}`)).toBe(expected)
  })
})

describe('STR-07: the sticky assignor', () => {
  const thread = (memberId: string, processId = memberId): AssignableThread => ({
    memberId,
    processId,
    previousTarget: new Map(),
    taskOffsets: [],
  })
  const subtopologies = fc
    .array(fc.record({ taskCount: fc.integer({ min: 1, max: 9 }), isStateful: fc.boolean() }), { maxLength: 4 })
    .map(all => all.map((it, at) => ({ ...it, subtopologyId: String(at) })))
  /** The process of each member, if it is in the group. */
  const groups = fc.array(fc.option(fc.constantFrom('p', 'q', 'r', 's')), { maxLength: 7 }).map(more => ['p', ...more])

  function assign(threads: readonly AssignableThread[], ...rest: [Parameters<typeof assignTasks>[1], number]) {
    const targets = assignTasks(threads, ...rest)
    return threads.map(it => {
      const previousTarget = targets.get(it.memberId) ?? new Map()
      const { activeTasks, standbyTasks } = listTasks(previousTarget)
      return { ...it, previousTarget, active: nameTasks(activeTasks), standby: nameTasks(standbyTasks) }
    })
  }

  it('assigns everything evenly, separates copies, and moves no more active tasks than it must', () => {
    fc.assert(
      fc.property(subtopologies, fc.array(groups, { minLength: 2, maxLength: 4 }), fc.nat(2), (parts, history, standbys) => {
        const nameAll = (some: typeof parts) =>
          nameTasks(some.map(it => ({ ...it, partitions: [...Array(it.taskCount).keys()] })))
        let previous: ReturnType<typeof assign> = []
        for (const processes of history) {
          const threads = processes.flatMap((id, at) =>
            id === null ? [] : (previous.find(it => it.memberId === id + at) ?? { ...thread(id + at, id), active: [] }),
          )
          const next = assign(threads, parts, standbys)
          expect(next.flatMap(it => it.active).sort()).toEqual(nameAll(parts))
          const counts = next.map(it => it.active.length)
          expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1)
          const copies = Math.min(standbys, new Set(threads.map(it => it.processId)).size - 1)
          expect(next.flatMap(it => it.standby).sort()).toEqual(
            nameAll(parts.filter(it => it.isStateful)).flatMap(name => Array(copies).fill(name)),
          )
          const held = next.flatMap(it => [...it.active, ...it.standby].map(name => it.processId + name))
          expect(new Set(held).size).toBe(held.length)
          // At best, the members that had the most tasks get the largest shares.
          const had = threads.map(it => it.active.length).sort((a, b) => b - a)
          const keptMax = counts.sort((a, b) => b - a).reduce((sum, count, at) => sum + Math.min(count, had[at] ?? 0), 0)
          expect(next.flatMap((it, at) => it.active.filter(name => new Set<string>(threads[at]?.active).has(name)))).toHaveLength(
            keptMax,
          )
          previous = next
        }
      }),
    )
  })

  it('gives a free task to the newest member, which outlasts the others in a rolling restart', () => {
    const parts = [{ subtopologyId: '0', taskCount: 1, isStateful: true }]
    expect(assign([thread('old'), thread('new')], parts, 0).map(it => it.active)).toEqual([[], ['0_0']])
  })

  it('moves a task to its standby, or else to the most recent state on a disk', () => {
    const parts = [{ subtopologyId: '0', taskCount: 1, isStateful: true }]
    const withOffset = (memberId: string, offset: number) => ({
      ...thread(memberId),
      taskOffsets: [{ subtopologyId: '0', partition: 0, offset }],
    })
    const standby = assign([thread('standby'), thread('gone')], parts, 1).slice(0, 1)
    const others = [withOffset('old', 5), withOffset('recent', 9), thread('new')]
    const findOwner = (threads: AssignableThread[]) => assign(threads, parts, 0).find(it => it.active.length > 0)?.memberId
    expect([findOwner([...standby, ...others]), findOwner(others)]).toEqual(['standby', 'recent'])
  })

  it('spreads few tasks over processes', () => {
    const threads = [thread('a', 'p'), thread('b', 'p'), thread('c', 'q'), thread('d', 'q')]
    const assigned = assign(threads, [{ subtopologyId: '0', taskCount: 2, isStateful: false }], 0)
    expect(assigned.map(it => it.active.length)).toEqual([0, 1, 0, 1])
  })
})
