// The producer lab animates single records, requests and responses of a real producer. There may be thousands per second, so this file
// picks a few of them for each update of the UI. A sample says how long ago it happened (`agoMs`), so that the UI can keep their spacing.
import type { ProducerEvent } from '../../../../broker-core/client/node/index.ts'
import type { ProducerLabItem, SampledRecord, SampledRequest, SampledResponse } from '../../../contract/views/lab-producer.ts'
import type { TrackedProducer } from './pipeline-tracker.ts'

/** The minimum time between two sampled records, and between two sampled requests to the same broker. */
const betweenRecordsMs = 15
const betweenRequestsMs = 40

/** A sample that waits for the next update. */
type Buffered<Sample> = Omit<Sample, 'agoMs'> & { readonly atMs: number }

/** The lab replaces its producer when a setting changes, and each producer numbers its requests from the start. */
const toRequestKey = (producer: TrackedProducer, request: number): string => `${producer.number} ${request}`

export class TrafficSamples {
  #records: Buffered<SampledRecord>[] = []
  #requests: Buffered<SampledRequest>[] = []
  #responses: Buffered<SampledResponse>[] = []
  #lastRecordMs = Number.NEGATIVE_INFINITY
  readonly #lastRequestMsByBroker = new Map<number, number>()
  /** A sampled request gets an id, by which the UI matches the response to it. */
  #lastSampleId = 0
  /** The ids of the sampled requests that have no response yet, by request key. */
  readonly #pendingIds = new Map<string, number>()

  offerRecord(partition: number, nowMs: number): void {
    if (nowMs - this.#lastRecordMs < betweenRecordsMs) return
    this.#lastRecordMs = nowMs
    this.#records.push({ partition, atMs: nowMs })
  }

  offerRequest(producer: TrackedProducer, event: Extract<ProducerEvent, { type: 'requestSent' }>, nowMs: number): void {
    const { brokerId, request, batches } = event
    const lastSampleMs = this.#lastRequestMsByBroker.get(brokerId) ?? Number.NEGATIVE_INFINITY
    if (nowMs - lastSampleMs < betweenRequestsMs) return
    this.#lastRequestMsByBroker.set(brokerId, nowMs)
    const id = ++this.#lastSampleId
    this.#pendingIds.set(toRequestKey(producer, request), id)
    this.#requests.push({ id, brokerId, partitions: batches.map(it => it.partition), atMs: nowMs })
  }

  /** A response is sampled if its request was. With acks=0, the broker sends nothing, and the "response" only marks the request's end. */
  offerResponse(producer: TrackedProducer, request: number, nowMs: number): void {
    const requestKey = toRequestKey(producer, request)
    const id = this.#pendingIds.get(requestKey)
    if (id === undefined) return
    this.#pendingIds.delete(requestKey)
    this.#responses.push({ id, isAcknowledged: producer.acks !== '0', atMs: nowMs })
  }

  /** Returns the samples since the last call. `answers` are the responses. */
  take(nowMs: number): Pick<ProducerLabItem, 'records' | 'requests' | 'answers'> {
    const records = this.#records.map((it): SampledRecord => ({ partition: it.partition, agoMs: nowMs - it.atMs }))
    const requests = this.#requests.map(({ atMs, ...it }): SampledRequest => ({ ...it, agoMs: nowMs - atMs }))
    const answers = this.#responses.map(({ atMs, ...it }): SampledResponse => ({ ...it, agoMs: nowMs - atMs }))
    this.#records = []
    this.#requests = []
    this.#responses = []
    return { records, requests, answers }
  }
}
