// Helpers for the interactive labs about share groups: they set up the group, start members and acknowledge records.
// The `stage` is what a running lab works with: its brokers, an admin client, and `report`, which shows one step to the learner.
// A step is an arrow in a sequence diagram, from `actor` to `to`. It comes with a picture that has one tile per record.
// The records are presented as orders, numbered from 1, so offset 0 is "Order 1".
import { describeGroup } from '../../../../broker-core/client/admin/describe-group.ts'
import { createClient } from '../../../../broker-core/client/connect-cluster.ts'
import { ShareReader } from '../../../../broker-core/client/share/share-reader.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import type { PartitionInFlight } from '../../../../broker-core/kafka/model/records-in-flight.ts'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import type { Picture, PictureTile } from '../../../contract/views/labs.ts'
import { killableEnv } from '../consumer/killable-env.ts'
import type { Stage } from './experiment.ts'
import { logEntries, kafkaClient } from './on-brokers.ts'

/** The topic that the share group consumes. It has one partition. */
export const sharedTopic = 'orders'
const groupId = 'workers'
const pollTimeoutMs = 100

export const orderAt = (offset: number): string => `Order ${offset + 1}`

/** Creates the topic, and applies these configs to the share group for the duration of the run. */
export async function setUpShareGroup(stage: Stage, settings: Readonly<Record<string, string>> = {}): Promise<void> {
  const configs = { 'share.auto.offset.reset': 'earliest', ...settings }
  const group = { type: 'group', name: groupId } as const
  // A group's configs outlive the group, so they are deleted when the lab ends. A null value deletes a config.
  stage.atEnd(() =>
    stage.admin.incrementalAlterConfigs(group, Object.fromEntries(Object.keys(configs).map(name => [name, null]))),
  )
  // Set the configs first, so that any broker that knows the topic knows them too.
  await stage.admin.incrementalAlterConfigs(group, configs)
  await stage.admin.createTopics([{ name: sharedTopic, numPartitions: 1, replicationFactor: 1 }])
}

/** A record that a member has acquired. */
export interface AcquiredRecord {
  readonly offset: number
  readonly deliveryCount: number
  /** Resolves with the error code if the broker rejects the acknowledgement, otherwise with null. */
  acknowledge(type: 'accept' | 'release' | 'reject'): Promise<string | null>
}

/** A member of the share group. It only fetches during `poll`. */
export interface LabShareMember {
  readonly name: string
  /** Empty if nothing arrives within a short timeout. */
  poll(): Promise<readonly AcquiredRecord[]>
  /** Simulates a crash: its connections close without any further request. */
  kill(): void
}

/** With `recordsMax`, the member never gets more than that many records at a time. Otherwise it gets whole batches. */
export function startShareMember({ bootstrap, atEnd, signal }: Stage, name: string, recordsMax?: number): LabShareMember {
  signal.throwIfAborted()
  const silentLogger = { write: () => undefined }
  const { env, kill } = killableEnv(nodeEnv({ logger: silentLogger }))
  atEnd(async () => kill())
  // The result of the latest acknowledgement. The callback below sets it before `commit` resolves.
  let errorCode: string | null = null
  const consumer = new ShareReader(createClient({ bootstrap, clientId: name }, env), {
    groupId,
    topics: [sharedTopic],
    rackId: null,
    waitMs: 500,
    bytesMin: 1,
    bytesMax: 1_048_576,
    recordsMax: recordsMax ?? 500,
    // Without a strict limit (share.acquire.mode=record_limit), the broker completes the last batch.
    isStrict: recordsMax !== undefined,
    acknowledged(results) {
      errorCode = results[0]?.error?.code ?? null
    },
  })
  const poll = async (): Promise<readonly AcquiredRecord[]> =>
    (await consumer.poll(pollTimeoutMs, signal)).flatMap(delivery =>
      delivery.records.map(record => ({
        offset: record.offset,
        deliveryCount: record.deliveryCount,
        async acknowledge(type) {
          delivery.acknowledge(record, type)
          await consumer.commit()
          return errorCode
        },
      })),
    )
  return { name, poll, kill }
}

/** Resolves when `count` members have been assigned the partition. */
export async function waitForMembers(stage: Stage, count: number): Promise<void> {
  await waitFor(stage, 'the members', async () => {
    const group = await describeGroup(kafkaClient(stage), groupId, { signal: stage.signal }).catch(() => undefined)
    const assigned = group?.members.filter(({ assignment }) => assignment.length > 0)
    return assigned?.length === count ? true : undefined
  })
}

export const nextRecord = (stage: Stage, member: LabShareMember): Promise<AcquiredRecord> =>
  waitFor(stage, `an order for ${member.name}`, async () => (await member.poll())[0])

/** Fetches the state of the share partition from its leader: which records are acquired, acknowledged or archived. */
export const inFlight = (stage: Stage): Promise<PartitionInFlight> =>
  waitFor(stage, 'the records in flight', async () => (await stage.brokers.traffic.inFlight({ groupId }))[0])

/** Draws one tile per order, labelled with its delivery state. The offset serves as a colour index, so an order keeps its colour. */
export async function shareGroupPicture(stage: Stage): Promise<Picture> {
  const [state, entries] = await Promise.all([inFlight(stage), logEntries(stage, sharedTopic)])
  const tiles = entries.map(({ value, record }) => ({
    text: value,
    colour: record.offset,
    record,
    ...describeTileState(state, record.offset),
  }))
  return [{ label: 'Share group', tiles }]
}

function describeTileState(
  { runs: offsetRanges, dropped: archivedRanges, workers: members, startOffset }: PartitionInFlight,
  offset: number,
): Pick<PictureTile, 'note' | 'tone'> {
  const containsOffset = (range: { readonly firstOffset: number; readonly lastOffset: number }) =>
    range.firstOffset <= offset && offset <= range.lastOffset
  const stateRange = offsetRanges.find(containsOffset)
  if (archivedRanges.some(containsOffset)) return { note: 'archived', tone: 'bad' }
  // The start offset only moves past records that are finished.
  if (offset < startOffset || stateRange?.state === 'acknowledged') return { note: 'done', tone: 'good' }
  if (stateRange?.lock === undefined) return { note: 'waiting' }
  const holder = members.find(({ memberId }) => memberId === stateRange.lock?.memberId)?.clientId ?? 'a member'
  return stateRange.deliveryCount > 1
    ? { note: `${holder}, delivery ${stateRange.deliveryCount}`, tone: 'warn' }
    : { note: holder }
}

/** Reports that a member has received these records. */
export function reportDelivery(
  stage: Stage,
  { name }: LabShareMember,
  records: readonly AcquiredRecord[],
  drawPicture = shareGroupPicture,
): Promise<void> {
  const orderNumbers = records.map(({ offset }) => offset + 1)
  const [firstRecord] = records
  const deliveryCount = firstRecord?.deliveryCount ?? 1
  const text = `${name} gets ${orderNumbers.length === 1 ? 'order' : 'orders'} ${orderNumbers.join(', ')}`
  const position = firstRecord && { topic: sharedTopic, partition: 0, offset: firstRecord.offset }
  const tileOnMemberLifeline = { actors: [name], record: orderNumbers.join(' '), position }
  const step = { actor: 'Broker', to: name, stored: tileOnMemberLifeline }
  return stage.report(
    deliveryCount === 1 ? { ...step, text } : { ...step, text: `${text}: delivery ${deliveryCount}`, tone: 'warn' },
    () => drawPicture(stage),
  )
}

/** Accepts a record and reports the step. Resolves with the error code if the broker rejects the acknowledgement. */
export async function accept(
  stage: Stage,
  { name }: LabShareMember,
  record: AcquiredRecord,
  drawPicture = shareGroupPicture,
): Promise<string | null> {
  const errorCode = await record.acknowledge('accept')
  const text = `${name} accepts order ${record.offset + 1}`
  const step =
    errorCode === null ? ({ text, tone: 'good' } as const) : ({ text: `${text}, but gets ${errorCode}`, tone: 'bad' } as const)
  await stage.report({ actor: name, to: 'Broker', ...step }, () => drawPicture(stage))
  return errorCode
}
