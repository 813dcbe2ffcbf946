import { Canceller } from '../../broker-core/client/canceller.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { acquiredRecords } from '../../broker-core/client/share/acquired-records.ts'
import { ShareMembership, type AssignedSharePartition } from '../../broker-core/client/share/share-membership.ts'
import { errorName } from '../../broker-core/kafka/model/kafka-errors.ts'
import { shareFetch } from '../../broker-core/kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../broker-core/kafka/protocol/messages/79-share-acknowledge.ts'
import { viewsOf } from './cluster-views.ts'
import type { QueueHistory } from './queue-history.ts'
import { type ClientContext, onlyKafkaErrors, pause, until } from '../helpers/simulation/sim-clients.ts'
import type { Run } from './workload.ts'

export const queueGroup = 'queue'
export const lockMs = 1_500
/** The clocks of brokers drift by two percent. */
const certainLockMs = lockMs * 0.95

const types = { accept: 1, release: 2, reject: 3 } as const
const decoder = new TextDecoder()

export interface WorkerContext extends ClientContext {
  readonly run: Run
  readonly queue: QueueHistory
  /** After the faults, workers accept everything. */
  isCalm(): boolean
}

/** The records of one response, and what the worker does with each. */
interface Hand {
  readonly records: readonly { readonly offset: number; readonly type: number }[]
  readonly receivedMs: number
  readonly lockedUntilMs: number
}

/** One session. It stays with its broker until that refuses it, so that leaders which were replaced are asked too. */
interface Session {
  readonly client: KafkaClient
  readonly memberId: string
  readonly at: AssignedSharePartition
  readonly nodeId: number
  epoch: number
}

/** A member of the share group that speaks the protocol itself, so that it knows when it sent and heard everything. */
export async function work(client: KafkaClient, context: WorkerContext): Promise<never> {
  const { env, random, topic } = context
  const membership = new ShareMembership(client, { groupId: queueGroup, topics: [topic], rackId: null })
  let assigned: readonly AssignedSharePartition[] = []
  membership.run(new Canceller().signal, partitions => (assigned = partitions)).catch(onlyKafkaErrors)
  for (;;) {
    await until(env, () => assigned.length > 0)
    const at = random.pick(assigned)
    const known = await client.topic(topic, { timeoutMs: 1_000 }).catch(onlyKafkaErrors)
    const nodeId = known?.partitions[at.partition]?.leaderId ?? -1
    const session = { client, memberId: membership.memberId, at, nodeId, epoch: 0 }
    if (nodeId >= 0) await workIn(session, context).catch(onlyKafkaErrors)
    client.closeConnections(membership.memberId)
    await pause(env, random.between(10, 200))
    await client.refresh([topic], { timeoutMs: 1_000 }).catch(onlyKafkaErrors)
  }
}

async function workIn(session: Session, context: WorkerContext): Promise<void> {
  const { env, random } = context
  for (let rounds = 5 + random.integer(60); rounds > 0; rounds--) {
    const leader = await leaderOf(session, context)
    const hand = await fetchHand(session, context)
    if (hand === undefined) return
    if (hand.records.length === 0) continue
    const isLate = !context.isCalm() && random.chance(0.04)
    await pause(env, isLate ? random.between(lockMs * 0.8, lockMs * 1.5) : random.between(1, 150))
    if (!context.isCalm() && random.chance(0.03)) continue
    const untilMs = Math.min(hand.lockedUntilMs, context.run.world.time.nowMs())
    if (!(await acknowledge(session, hand, context))) return
    if (leader === undefined || leader !== (await leaderOf(session, context))) continue
    const holding = { worker: session.memberId, leader, fromMs: hand.receivedMs, untilMs }
    for (const { offset } of hand.records) context.queue.held(`${session.at.partition}@${offset}`, holding)
  }
}

/** The leadership as the session's broker sees it. */
async function leaderOf({ at, client, nodeId }: Session, { run }: WorkerContext): Promise<string | undefined> {
  const [view] = await viewsOf(client, [nodeId], [at.topic])
  const epoch = view?.find(it => it.partition === at.partition)?.leaderEpoch
  return epoch === undefined ? undefined : `${run.cluster.running(nodeId)?.incarnation} in epoch ${epoch}`
}

/** Undefined when the session has ended. */
async function fetchHand(session: Session, context: WorkerContext): Promise<Hand | undefined> {
  const { at, client, memberId, nodeId } = session
  const { env, queue, random, run } = context
  const body = {
    ...shareFetch.request.zero,
    groupId: queueGroup,
    memberId,
    shareSessionEpoch: session.epoch++,
    maxWaitMs: 250,
    maxRecords: 1 + random.integer(8),
    shareAcquireMode: random.integer(2),
    topics: [{ topicId: at.topicId, partitions: [{ partitionIndex: at.partition, acknowledgementBatches: [] }] }],
  }
  const askedMs = run.world.time.nowMs()
  const reply = await client.send(shareFetch, body, { to: 'broker', nodeId }, { connectionName: memberId })
  const answer = reply.responses[0]?.partitions[0]
  if (reply.errorCode !== 0 || (answer?.errorCode ?? 0) !== 0) return undefined
  const { records, gaps } = acquiredRecords(
    at,
    answer?.records?.chunks[0] ?? new Uint8Array(),
    answer?.acquiredRecords ?? [],
    env,
  )
  if (gaps.length > 0) run.history.violated(`offset ${gaps[0]?.firstOffset} is acquired without its record`)
  for (const { deliveryCount, offset, value } of records) {
    const [text, seen] = [decoder.decode(value ?? undefined), run.history.observed(at.partition)[offset]]
    if (seen !== undefined && seen !== text)
      run.history.violated(`a worker got ${text} at ${at.partition}@${offset}, not ${seen}`)
    queue.delivered(`${at.partition}@${offset}`, deliveryCount, askedMs)
  }
  const choices = records.map(({ offset }) => ({ offset, type: typeFor(offset, context) }))
  return { records: choices, receivedMs: run.world.time.nowMs(), lockedUntilMs: askedMs + certainLockMs }
}

/** Every 37th record is poison. */
function typeFor(offset: number, { isCalm, random }: WorkerContext): number {
  if (offset % 37 === 36) return types.release
  if (isCalm() || random.chance(0.85)) return types.accept
  return random.chance(0.8) ? types.release : types.reject
}

/** Returns whether the session goes on. */
async function acknowledge(session: Session, hand: Hand, { queue, run }: WorkerContext): Promise<boolean> {
  const { at, client, memberId, nodeId } = session
  const acknowledgementBatches = hand.records.map(it => ({
    firstOffset: it.offset,
    lastOffset: it.offset,
    acknowledgeTypes: [it.type],
  }))
  const topics = [{ topicId: at.topicId, partitions: [{ partitionIndex: at.partition, acknowledgementBatches }] }]
  const body = { groupId: queueGroup, memberId, shareSessionEpoch: session.epoch++, isRenewAck: false, topics }
  for (const { offset, type } of hand.records) if (type === types.accept) queue.processed(`${at.partition}@${offset}`)
  const reply = await client.send(shareAcknowledge, body, { to: 'broker', nodeId }, { connectionName: memberId })
  if (reply.errorCode !== 0) return false
  if (errorName(reply.responses[0]?.partitions[0]?.errorCode ?? -1) !== 'NONE') return true
  for (const { offset, type } of hand.records)
    if (type !== types.release) queue.confirmed(`${at.partition}@${offset}`, run.world.time.nowMs())
  return true
}
