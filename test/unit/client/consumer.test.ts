import { afterEach, describe, expect, it } from 'vitest'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { consumerProtocolAssignment } from '../../../broker-core/kafka/protocol/embedded/consumer-protocol.ts'
import { encodeVersioned } from '../../../broker-core/kafka/protocol/message.ts'
import { errorCode, type KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { offsetCommit } from '../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { offsetFetch } from '../../../broker-core/kafka/protocol/messages/09-offset-fetch.ts'
import { joinGroup } from '../../../broker-core/kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { leaveGroup } from '../../../broker-core/kafka/protocol/messages/13-leave-group.ts'
import { syncGroup } from '../../../broker-core/kafka/protocol/messages/14-sync-group.ts'
import { type ConsumingProgram, type MemberProperties, startConsuming } from '../../helpers/clients/consuming-program.ts'
import { scriptedCluster, type ScriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../helpers/fakes/scripted-log.ts'
import { soon } from './soon.ts'

const clients: KafkaClient[] = []
const consumers: ConsumingProgram[] = []
afterEach(async () => {
  for (const consumer of consumers.splice(0)) consumer.crash()
  for (const client of clients.splice(0)) await client.close()
})

/** A coordinator with one member, whose responses the test can change. */
interface Script {
  readonly cluster: ScriptedCluster
  readonly log: ScriptedLog
  generation: number
  heartbeats: KafkaErrorName[]
  joins: KafkaErrorName[]
  committed: number
  offsetErrors: KafkaErrorName[]
  readonly commits: { readonly offset: number; readonly memberId: string; readonly generation: number }[]
}

async function scripted(): Promise<Script> {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  const log = new ScriptedLog()
  log.append(['0', '1', '2'])
  log.serve(cluster)
  const script: Script = { cluster, log, generation: 0, heartbeats: [], joins: [], committed: -1, offsetErrors: [], commits: [] }
  cluster.answer(joinGroup, body => joined(script, body.memberId, body.protocols[0]))
  const assignment = encodeVersioned(consumerProtocolAssignment, 1, {
    assignedPartitions: [{ topic: 't', partitions: [0] }],
    userData: null,
  })
  cluster.answer(syncGroup, () => ({ ...syncGroup.response.zero, protocolType: 'consumer', protocolName: 'range', assignment }))
  cluster.answer(heartbeat, () => ({ throttleTimeMs: 0, errorCode: errorCode(script.heartbeats.shift() ?? 'NONE') }))
  cluster.answer(leaveGroup, () => leaveGroup.response.zero)
  cluster.answer(offsetFetch, body => {
    const partition = {
      partitionIndex: 0,
      // As in a broker's response, there is no offset if there is an error.
      committedOffset: script.offsetErrors.length > 0 ? -1 : script.committed,
      committedLeaderEpoch: -1,
      metadata: '',
      errorCode: errorCode(script.offsetErrors.shift() ?? 'NONE'),
    }
    const topics = [{ name: 't', topicId: 'AAAAAAAAAAAAAAAAAAAAAA', partitions: [partition] }]
    return { ...offsetFetch.response.zero, groups: body.groups.map(({ groupId }) => ({ groupId, topics, errorCode: 0 })) }
  })
  cluster.answer(offsetCommit, body => {
    const offset = body.topics[0]?.partitions[0]?.committedOffset ?? -1
    script.commits.push({ offset, memberId: body.memberId, generation: body.generationIdOrMemberEpoch })
    const partitions = [{ partitionIndex: 0, errorCode: 0 }]
    return { throttleTimeMs: 0, topics: [{ name: 't', topicId: 'AAAAAAAAAAAAAAAAAAAAAA', partitions }] }
  })
  return script
}

function joined(
  script: Script,
  memberId: string,
  protocol: { readonly name: string; readonly metadata: Uint8Array } | undefined,
) {
  const error = script.joins.shift() ?? (memberId === '' ? 'MEMBER_ID_REQUIRED' : 'NONE')
  const zero = { ...joinGroup.response.zero, protocolType: 'consumer', protocolName: protocol?.name ?? '' }
  if (error !== 'NONE') return { ...zero, errorCode: errorCode(error), memberId: 'm-1' }
  script.generation++
  const members = [{ memberId, groupInstanceId: null, metadata: protocol?.metadata ?? new Uint8Array(0) }]
  return { ...zero, generationId: script.generation, leader: memberId, memberId, members }
}

function consume(script: Script, properties: Partial<MemberProperties> = {}, pollTimeoutMs?: number) {
  const client = script.cluster.client()
  clients.push(client)
  const events: string[] = []
  const consumer = startConsuming(
    client,
    {
      'group.id': 'g',
      'auto.offset.reset': 'earliest',
      'heartbeat.interval.ms': 20,
      'auto.commit.interval.ms': 60_000,
      'fetch.max.wait.ms': 10,
      ...properties,
    },
    ['t'],
    {
      receive: ({ fromOffset, batches }) => void events.push(`received ${fromOffset}-${batches.at(-1)?.lastOffset}`),
      assigned: partitions => void events.push(`assigned ${partitions.length} in ${consumer.status().generation}`),
      revoked: partitions => void events.push(`revoked ${partitions.length}`),
      lost: partitions => void events.push(`lost ${partitions.length}`),
      onError: error => void events.push(`trouble ${error.code}`),
    },
    pollTimeoutMs,
  )
  consumers.push(consumer)
  return { consumer, events }
}

describe('a member of a classic group', () => {
  it('uses the member id from the coordinator, assigns partitions as the leader, and starts where the options say', async () => {
    const script = await scripted()
    const { consumer, events } = consume(script)
    await soon(() => events).toEqual(['assigned 1 in 1', 'received 0-2'])
    expect(consumer.status()).toMatchObject({ state: 'stable', memberId: 'm-1', generation: 1 })
    const sync = script.cluster.heard.find(it => it.api === 'SyncGroup')?.body as { assignments: unknown[] }
    expect(sync.assignments).toHaveLength(1)
  })

  it('starts at the committed offset, and waits for one that a transaction is about to commit', async () => {
    const script = await scripted()
    script.committed = 2
    script.offsetErrors = ['UNSTABLE_OFFSET_COMMIT', 'UNSTABLE_OFFSET_COMMIT']
    const { events } = consume(script)
    await soon(() => events).toEqual(['assigned 1 in 1', 'received 2-2'])
  })

  it('commits, gives up its partitions and joins again when the group rebalances', async () => {
    const script = await scripted()
    const { events } = consume(script)
    await soon(() => events).toContain('received 0-2')
    script.committed = 3
    script.heartbeats = ['REBALANCE_IN_PROGRESS']
    await soon(() => events).toEqual(['assigned 1 in 1', 'received 0-2', 'revoked 1', 'assigned 1 in 2'])
    expect(script.commits).toEqual([{ offset: 3, memberId: 'm-1', generation: 1 }])
  })

  it('loses its partitions without a commit after it was removed, and joins as a new member', async () => {
    const script = await scripted()
    const { events } = consume(script)
    await soon(() => events).toContain('received 0-2')
    script.heartbeats = ['UNKNOWN_MEMBER_ID']
    await soon(() => events).toEqual(['assigned 1 in 1', 'received 0-2', 'lost 1', 'assigned 1 in 2', 'received 0-2'])
    expect(script.commits).toEqual([])
  })

  it('waits for a coordinator that is loading, and reports it', async () => {
    const script = await scripted()
    script.joins = ['COORDINATOR_LOAD_IN_PROGRESS', 'NOT_COORDINATOR']
    const { events } = consume(script)
    await soon(() => events).toContain('received 0-2')
    expect(events.slice(0, 2)).toEqual(['trouble COORDINATOR_LOAD_IN_PROGRESS', 'trouble NOT_COORDINATOR'])
  })

  it('stops after a permanent error', async () => {
    const script = await scripted()
    script.joins = ['GROUP_AUTHORIZATION_FAILED']
    const { consumer } = consume(script)
    await expect(consumer.stopped).rejects.toMatchObject({ code: 'GROUP_AUTHORIZATION_FAILED', context: { group: 'g' } })
    expect(consumer.status().state).toBe('stopped')
  })

  it('commits and leaves the group when it is stopped, and does neither when it crashes', async () => {
    const script = await scripted()
    const leaving = consume(script)
    await soon(() => leaving.events).toContain('received 0-2')
    await leaving.consumer.leave()
    await leaving.consumer.stopped
    expect(script.commits).toHaveLength(1)
    expect(script.cluster.count(leaveGroup)).toBe(1)
    const crashing = consume(script)
    await soon(() => crashing.events).toContain('received 0-2')
    crashing.consumer.crash()
    await crashing.consumer.stopped
    expect(script.commits).toHaveLength(1)
    expect(script.cluster.count(leaveGroup)).toBe(1)
  })

  it('leaves immediately, even while it waits for other members to join', async () => {
    const script = await scripted()
    let joins = 0
    script.cluster.answer(joinGroup, body => {
      joins++
      return body.memberId === '' ? joined(script, '', body.protocols[0]) : new Promise<never>(() => {})
    })
    const { consumer } = consume(script)
    await soon(() => joins).toBe(2)
    await consumer.leave()
    expect(joins, 'it did not wait until the request to join was given up').toBe(2)
    expect(script.cluster.heard.find(it => it.api === 'LeaveGroup')?.body).toMatchObject({ members: [{ memberId: 'm-1' }] })
  })

  it('commits received records regularly, and only changed offsets', async () => {
    const script = await scripted()
    const pollTimeoutMs = 10
    const { events } = consume(script, { 'auto.commit.interval.ms': 30 }, pollTimeoutMs)
    const offsets = () => script.commits.map(it => it.offset)
    await soon(() => offsets().at(-1)).toBe(3)
    script.log.append(['3'])
    await soon(() => events).toContain('received 3-3')
    await soon(() => offsets().at(-1)).toBe(4)
    // The position before the first record may be committed, too: with `latest`, a restart must not skip records that arrived in
    // the meantime.
    expect(new Set(offsets()).size).toBe(offsets().length)
  })

  it('receives nothing while it is paused, and stays a member', async () => {
    const script = await scripted()
    const { consumer, events } = consume(script)
    await soon(() => events).toContain('received 0-2')
    consumer.consumer.pause([{ topic: 't', partition: 0 }])
    script.log.append(['3'])
    const beats = script.cluster.count(heartbeat)
    await soon(() => script.cluster.count(heartbeat)).toBeGreaterThan(beats + 2)
    expect(events).not.toContain('received 3-3')
    consumer.consumer.resume([{ topic: 't', partition: 0 }])
    await soon(() => events).toContain('received 3-3')
  })
})
