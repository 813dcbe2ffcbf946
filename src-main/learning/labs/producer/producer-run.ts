// One run of the producer lab, an interactive lesson: an application sends generated orders to one topic, while the user changes its
// settings and watches the batches and requests. The caller drives it with two timers, one for `send` and one for `take`.
// The user can also *follow* one record through every step of the producer. A `RecordFollower` collects those steps.
import type { ProducerEvent } from '../../../../broker-core/client/node/index.ts'
import type { FollowedRecord, ProducerLabItem } from '../../../contract/views/lab-producer.ts'
import type { RunTools } from '../../../local-cluster/run-tools.ts'
import { createOrderGenerator, LoadPace, type ProducerLabSettings } from './load.ts'
import { NetworkLatency } from './network-latency.ts'
import { labBufferBytes } from './open-lab-producer.ts'
import { PipelineTracker, type TrackedProducer } from './pipeline-tracker.ts'
import { ProducerMeter } from './producer-meter.ts'
import { isAcknowledgedOrFailed, RecordFollower } from './record-follower.ts'
import { ReplaceableProducer } from './replaceable-producer.ts'

/** The key and value of a record. */
type GeneratedOrder = ReturnType<ReturnType<typeof createOrderGenerator>>

/** Memory that a record needs in addition to its value. */
const overheadBytes = 100

export class ProducerRun {
  readonly #producer: ReplaceableProducer
  readonly #latency: NetworkLatency
  readonly #topic: string
  readonly #partitions: number
  /** Turns the producer's events into the batches and requests that the UI draws. */
  readonly #tracker: PipelineTracker
  /** Measures figures such as throughput and latency. */
  readonly #meter: ProducerMeter
  /** Says how many records are due at the chosen rate. */
  readonly #pace: LoadPace
  readonly #makeOrder = createOrderGenerator(Math.random)
  readonly #followers = new Set<RecordFollower>()
  /** Set only during the `send` call of a followed record, so that the interceptor and the serializers can report to its follower. */
  #sendingFollower: RecordFollower | undefined
  #settings: ProducerLabSettings
  /** Bytes that were sent, but have neither been acknowledged nor failed yet. */
  #bufferedBytes = 0
  #isBufferFull = false

  constructor(
    tools: Pick<RunTools, 'bootstrap' | 'brokers' | 'atEnd'>,
    topic: { readonly name: string; readonly leaders: readonly number[] },
    settings: ProducerLabSettings,
  ) {
    const nowMs = performance.now()
    this.#producer = new ReplaceableProducer({
      bootstrap: tools.bootstrap,
      topic: topic.name,
      getSettings: () => this.#settings,
      findFollower: () => this.#sendingFollower,
      onEvent: (producer, event) => this.#onEvent(producer, event),
    })
    tools.atEnd(() => this.#producer.closeAll())
    this.#latency = new NetworkLatency(tools.brokers.faults)
    tools.atEnd(() => this.#latency.end())
    this.#topic = topic.name
    this.#partitions = topic.leaders.length
    this.#tracker = new PipelineTracker(topic.leaders, nowMs)
    this.#meter = new ProducerMeter(nowMs)
    this.#pace = new LoadPace(nowMs)
    this.#settings = settings
  }

  /** Resolves when the settings are in effect. That may need a new producer, since a producer cannot be reconfigured. */
  async change(settings: ProducerLabSettings): Promise<void> {
    this.#settings = settings
    await this.#producer.applySettings()
    // Only the newest producer's responses are delayed, so that a replaced one finishes quickly.
    await this.#latency.set(this.#producer.newestClientId, this.#settings.answerDelayMs)
  }

  #onEvent(producer: TrackedProducer, event: ProducerEvent): void {
    this.#tracker.onEvent(producer, event, performance.now())
    this.#meter.onEvent(producer, event)
    for (const follower of this.#followers) follower.onEvent(producer.number, event)
  }

  /** Sends all records that are due. If the buffer fills up, the remaining ones are dropped. */
  send(): void {
    this.#isBufferFull = false
    const due = this.#pace.due(performance.now(), this.#settings.recordsPerSecond)
    for (let count = 0; count < due; count++) {
      if (this.#bufferedBytes > labBufferBytes) {
        this.#isBufferFull = true
        return
      }
      this.#sendOne(this.#makeOrder(this.#settings))
    }
  }

  #sendOne(order: GeneratedOrder, follower?: RecordFollower): void {
    const bytes = this.#settings.recordBytes + overheadBytes
    const sentAtMs = performance.now()
    this.#bufferedBytes += bytes
    this.#sendingFollower = follower
    this.#producer.active?.producer.send({ topic: this.#topic, ...order }, (error, metadata) => {
      this.#bufferedBytes -= bytes
      if (metadata === undefined) this.#meter.failed()
      else this.#meter.delivered(performance.now() - sentAtMs)
      follower?.delivered(error, metadata)
    })
    this.#sendingFollower = undefined
  }

  /** Sends one extra record, and reports its progress until it is acknowledged or fails. */
  async *follow(signal: AbortSignal): AsyncGenerator<FollowedRecord, void> {
    await this.#producer.replacement
    if (this.#producer.active === undefined) return
    const { tracked, settings } = this.#producer.active
    const order = this.#makeOrder(this.#settings)
    const follower = new RecordFollower({ ...tracked, ...settings, partitions: this.#partitions }, order, () => performance.now())
    this.#followers.add(follower)
    try {
      this.#sendOne(order, follower)
      for await (const record of follower.view.read(signal)) {
        yield record
        if (isAcknowledgedOrFailed(record)) return
      }
    } finally {
      this.#followers.delete(follower)
    }
  }

  /** Returns the next update for the UI. */
  take(): ProducerLabItem {
    const nowMs = performance.now()
    return { ...this.#tracker.take(nowMs), figures: this.#meter.take(nowMs, this.#isBufferFull) }
  }
}
