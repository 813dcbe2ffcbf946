// The producer lab is an interactive lesson that animates a real producer. Its UI gets about ten updates per second. It draws a lane for
// each partition, with the batches that wait in the accumulator, and the requests that are in flight to each broker.
import type { ProducerEvent } from '../../../../broker-core/client/node/index.ts'
import type {
  ProducerLabItem,
  ProducerLane,
  SampledResponse,
  SampledRecord,
  SampledRequest,
} from '../../../contract/views/lab-producer.ts'
import { RecentSums } from './sliding-windows.ts'

export interface TrackedProducer {
  /** Number of the producer within its run. */
  readonly number: number
  readonly batchSize: number
  readonly acks: '0' | '1' | 'all'
}

/** Averages cover this many of the latest updates, which is about one second. */
const updatesPerWindow = 10
/** The UI shows up to this many requests in flight to each broker. */
const inFlightMax = 5
/** Minimum time between samples, so that an update has only a few records, and a few requests to each broker. */
const betweenRecordsMs = 15
const betweenRequestsMs = 40

/**
 * Each new producer numbers its batches from the start again, so the key includes the producer. It is a number, not a string,
 * since it is needed for every record.
 */
const batchKey = ({ number }: TrackedProducer, batch: number): number => number * 1e9 + batch

interface InFlightBatch {
  readonly lane: LaneState
  readonly records: number
}

/** Turns producer events into what the UI draws: the state of all queues, and samples of single records and requests. */
export class PipelineTracker {
  readonly #lanes: readonly LaneState[]
  /** By broker id. */
  readonly #inFlightMeters: ReadonlyMap<number, InFlightMeter>
  readonly #inFlightBatches = new Map<number, InFlightBatch>()
  /** Ids of sampled requests that have no response yet, by producer and request. */
  readonly #pendingRequests = new Map<string, number>()
  /** When a request to each broker was last sampled. */
  readonly #lastRequestMs = new Map<number, number>()
  #lastRecordMs = Number.NEGATIVE_INFINITY
  #lastSampleId = 0
  #sampledRecords: { readonly partition: number; readonly atMs: number }[] = []
  #sampledRequests: (Omit<SampledRequest, 'agoMs'> & { readonly atMs: number })[] = []
  #sampledResponses: (Omit<SampledResponse, 'agoMs'> & { readonly atMs: number })[] = []
  #takenAtMs: number

  /** `leaders` has the leader of each partition of the topic. */
  constructor(leaders: readonly number[], nowMs: number) {
    this.#lanes = leaders.map((leader, partition) => new LaneState(partition, leader, updatesPerWindow))
    const brokerIds = [...new Set(leaders)].sort((a, b) => a - b)
    this.#inFlightMeters = new Map(brokerIds.map(id => [id, new InFlightMeter(inFlightMax, nowMs)]))
    this.#takenAtMs = nowMs
  }

  onEvent(producer: TrackedProducer, event: ProducerEvent, nowMs: number): void {
    if (event.type === 'requestSent') return this.#onRequestSent(producer, event, nowMs)
    if (event.type === 'requestAnswered') return this.#onResponse(producer, event, nowMs)
    const lane = this.#lanes[event.partition]
    const batch = batchKey(producer, event.batch)
    // A batch's fill is its size as a fraction of `batch.size`.
    const computeFill = (bytes: number) => Math.min(1, bytes / Math.max(1, producer.batchSize))
    switch (event.type) {
      case 'recordAppended':
        lane?.appended(batch, event.records, computeFill(event.bytes))
        return this.#sampleRecord(event.partition, nowMs)
      case 'batchClosed':
        return lane?.closed(batch, event, computeFill(event.bytes))
      case 'batchAcknowledged':
        lane?.written(event.baseOffset, this.#inFlightBatches.get(batch)?.records ?? 0)
        return void this.#inFlightBatches.delete(batch)
      case 'batchRetried':
        return lane?.waitsAgain(batch)
      case 'batchFailed':
        this.#inFlightBatches.delete(batch)
        return lane?.left(batch)
    }
  }

  #sampleRecord(partition: number, nowMs: number): void {
    if (nowMs - this.#lastRecordMs < betweenRecordsMs) return
    this.#lastRecordMs = nowMs
    this.#sampledRecords.push({ partition, atMs: nowMs })
  }

  #onRequestSent(producer: TrackedProducer, event: Extract<ProducerEvent, { type: 'requestSent' }>, nowMs: number): void {
    const { brokerId, request, batches } = event
    for (const { partition, batch, records } of batches) {
      const lane = this.#lanes[partition]
      if (lane === undefined) continue
      const key = batchKey(producer, batch)
      lane.left(key)
      this.#inFlightBatches.set(key, { lane, records })
    }
    this.#inFlightMeters.get(brokerId)?.change(1, nowMs)
    const lastSampleMs = this.#lastRequestMs.get(brokerId) ?? Number.NEGATIVE_INFINITY
    if (nowMs - lastSampleMs < betweenRequestsMs) return
    this.#lastRequestMs.set(brokerId, nowMs)
    const id = ++this.#lastSampleId
    this.#pendingRequests.set(`${producer.number} ${request}`, id)
    this.#sampledRequests.push({ id, brokerId, partitions: batches.map(it => it.partition), atMs: nowMs })
  }

  #onResponse(
    producer: TrackedProducer,
    { brokerId, request }: Extract<ProducerEvent, { type: 'requestAnswered' }>,
    nowMs: number,
  ): void {
    this.#inFlightMeters.get(brokerId)?.change(-1, nowMs)
    const requestKey = `${producer.number} ${request}`
    const id = this.#pendingRequests.get(requestKey)
    if (id === undefined) return
    this.#pendingRequests.delete(requestKey)
    this.#sampledResponses.push({ id, isAcknowledged: producer.acks !== '0', atMs: nowMs })
  }

  /** Returns the next update for the UI: the current state, and the samples since the last call. */
  take(nowMs: number): Omit<ProducerLabItem, 'figures'> {
    const tookMs = Math.max(1, nowMs - this.#takenAtMs)
    this.#takenAtMs = nowMs
    const records = this.#sampledRecords.map((it): SampledRecord => ({ partition: it.partition, agoMs: nowMs - it.atMs }))
    const requests = this.#sampledRequests.map(({ atMs, ...it }): SampledRequest => ({ ...it, agoMs: nowMs - atMs }))
    const answers = this.#sampledResponses.map(({ atMs, ...it }): SampledResponse => ({ ...it, agoMs: nowMs - atMs }))
    this.#sampledRecords = []
    this.#sampledRequests = []
    this.#sampledResponses = []
    return {
      lanes: this.#lanes.map(lane => lane.take(tookMs)),
      brokers: [...this.#inFlightMeters].map(([brokerId, inFlight]) => ({ brokerId, inFlight: inFlight.take(tookMs, nowMs) })),
      records,
      requests,
      answers,
    }
  }
}

/** Measures for which fraction of the time more than 0, 1, 2, … requests to one broker were in flight. */
class InFlightMeter {
  readonly #levelCount: number
  #count = 0
  #changedAtMs: number
  /** How long more than 0, 1, 2, … requests were in flight. */
  #busyMs: number[]

  constructor(levelCount: number, nowMs: number) {
    this.#levelCount = levelCount
    this.#changedAtMs = nowMs
    this.#busyMs = Array.from({ length: levelCount }, () => 0)
  }

  change(by: 1 | -1, nowMs: number): void {
    this.#accumulateTime(nowMs)
    this.#count += by
  }

  /** Adds the time since the last change to each level that the current count exceeds. */
  #accumulateTime(nowMs: number): void {
    const elapsedMs = nowMs - this.#changedAtMs
    for (let level = 0; level < Math.min(this.#count, this.#levelCount); level++)
      this.#busyMs[level] = (this.#busyMs[level] ?? 0) + elapsedMs
    this.#changedAtMs = nowMs
  }

  /** Returns the fractions for the time since the last call, which was `tookMs` ago. */
  take(tookMs: number, nowMs: number): readonly number[] {
    this.#accumulateTime(nowMs)
    const shares = this.#busyMs.map(ms => Math.min(1, ms / Math.max(1, tookMs)))
    this.#busyMs = shares.map(() => 0)
    return shares
  }
}

type BatchClosedEvent = Extract<ProducerEvent, { type: 'batchClosed' }>

/** With more batches per second than this, single batches are too fast to follow, so averages are shown. */
const followableBatches = 4

/** One partition and its queue in the accumulator. `batch` is a key from `batchKey`. */
class LaneState {
  readonly partition: number
  readonly leader: number
  /** The batches that are full or being retried, and wait to be sent. */
  readonly #waitingBatches = new Set<number>()
  /** Sums over the latest updates. */
  readonly #recent: RecentSums<'ms' | 'batches' | 'fill' | 'records'>
  /** The batch that is being filled. */
  #openBatch: { readonly batch: number; readonly records: number; readonly fill: number } | undefined
  #endOffset = 0

  constructor(partition: number, leader: number, windowSize: number) {
    this.partition = partition
    this.leader = leader
    this.#recent = new RecentSums(['ms', 'batches', 'fill', 'records'], windowSize)
  }

  appended(batch: number, records: number, fill: number): void {
    this.#openBatch = { batch, records, fill }
  }

  closed(batch: number, { records, reason }: BatchClosedEvent, fill: number): void {
    this.#recent.add('batches', 1)
    this.#recent.add('records', records)
    this.#recent.add('fill', fill)
    if (reason === 'full') this.#waitingBatches.add(batch)
    if (this.#openBatch?.batch === batch) this.#openBatch = undefined
  }

  /** The batch will be retried. */
  waitsAgain(batch: number): void {
    this.#waitingBatches.add(batch)
  }

  /** The batch was sent, or has failed. */
  left(batch: number): void {
    this.#waitingBatches.delete(batch)
    if (this.#openBatch?.batch === batch) this.#openBatch = undefined
  }

  /** `baseOffset` is -1 if the broker did not return it. The records then probably follow the previous ones. */
  written(baseOffset: number, records: number): void {
    this.#endOffset = Math.max(this.#endOffset, baseOffset < 0 ? this.#endOffset + records : baseOffset + records)
  }

  /** Returns the lane's state for an update, `tookMs` after the previous one, and advances the window of the averages. */
  take(tookMs: number): ProducerLane {
    const recent = this.#recent
    recent.add('ms', tookMs)
    const batches = recent.total('batches')
    const batchesPerSecond = (batches / recent.total('ms')) * 1_000
    const shownBatch =
      batches > followableBatches
        ? { fill: recent.total('fill') / batches, records: recent.total('records') / batches }
        : { fill: this.#openBatch?.fill ?? 0, records: this.#openBatch?.records ?? 0 }
    recent.next()
    const { partition, leader } = this
    return { partition, leader, ...shownBatch, waiting: this.#waitingBatches.size, batchesPerSecond, endOffset: this.#endOffset }
  }
}
