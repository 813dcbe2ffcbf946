// The producer lab is an interactive lesson: a real producer sends generated orders to a practice cluster, while the user changes
// settings such as `linger.ms` and watches the batches and requests. The user can also follow one record through every step of the
// producer; a `RecordFollower` collects those steps. The `LabRoom` runs one lab at a time, and provides the cluster.
import { setTimeout as pause } from 'node:timers/promises'
import {
  partitioners,
  serializers,
  type ProducerEvent,
  type ProducerProperties,
  type ProducerRecord,
} from '../../../../broker-core/client/node/index.ts'
import { KafkaProducer } from '../../../../broker-core/client/producer/producer.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import type { Handlers } from '../../../base/calls/handlers.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { FollowedRecord, ProducerLabItem } from '../../../contract/views/lab-producer.ts'
import type { Lab, LabRoom } from '../lab-room.ts'
import type { RunTools } from '../../../local-cluster/run-tools.ts'
import { createOrderGenerator, LoadPace, type Order, type ProducerLabSettings } from './load.ts'
import { PipelineTracker, type TrackedProducer } from './pipeline-tracker.ts'
import { ProducerMeter } from './producer-meter.ts'
import { isAcknowledgedOrFailed, RecordFollower } from './record-follower.ts'

type Faults = RunTools['brokers']['faults']

/** Simulates distant brokers with a fault that delays produce responses. */
class NetworkLatency {
  readonly #faults: Faults
  readonly #stopWatching: () => void
  #target = { client: '', delayMs: 0 }
  #hasEnded = false

  /** Takes over `faults`: any other fault is removed. */
  constructor(faults: Faults) {
    this.#faults = faults
    // A fault lasts for an hour at most, but a lab may run longer. So the fault is added again when it expires.
    this.#stopWatching = faults.watch(({ ended }) => {
      if (ended?.by === 'time') queueMicrotask(() => void this.#apply().catch(() => undefined))
    })
  }

  async set(client: string, delayMs: number): Promise<void> {
    if (this.#hasEnded || (client === this.#target.client && delayMs === this.#target.delayMs)) return
    this.#target = { client, delayMs }
    await this.#apply()
  }

  async end(): Promise<void> {
    this.#hasEnded = true
    this.#stopWatching()
    await this.#faults.clear()
  }

  async #apply(): Promise<void> {
    const { client, delayMs } = this.#target
    // Both calls update the fault list synchronously, so concurrent calls cannot leave two faults.
    const cleared = this.#faults.clear()
    await Promise.all([cleared, delayMs > 0 && this.#faults.add({ client, api: 'Produce', delay: `${delayMs}ms`, for: '1h' })])
  }
}

export function producerLabHandlers(room: LabRoom): Pick<Handlers, 'labs.produce' | 'labs.changeProducer' | 'labs.followRecord'> {
  let currentRun: ProducerRun | undefined
  const requireRun = (): ProducerRun => {
    if (currentRun !== undefined) return currentRun
    throw new FailureError({ code: 'NOT_FOUND', message: 'The producer lab is not running.', hint: 'Open it, or run it again.' })
  }
  return {
    async *'labs.produce'(settings, { signal }) {
      let ownRun: ProducerRun | undefined
      try {
        yield* room.run(
          createProducerLab(settings, run => (currentRun = ownRun = run)),
          signal,
        )
      } finally {
        // A newer run may already have replaced this one.
        if (currentRun === ownRun) currentRun = undefined
      }
    },
    async 'labs.changeProducer'(settings) {
      await requireRun().change(settings)
      return null
    },
    async *'labs.followRecord'(_input, { signal }) {
      yield* requireRun().follow(signal)
    },
  }
}

/** Two for each broker, so that requests carry batches of several partitions. */
const partitions = 6
const topic = 'producer-lab'
const toClientId = (producerNumber: number): string => `producer-lab-${producerNumber}`
const reportIntervalMs = 100
const sendIntervalMs = 10

/** Keeps a lab that is left running from filling the disk: old segments are deleted within seconds. */
const configs = {
  'segment.bytes': '4194304',
  'retention.bytes': '8388608',
  'file.delete.delay.ms': '1000',
}

/** Runs until it is cancelled. `onStarted` gets the run, so that its settings can be changed. */
function createProducerLab(settings: ProducerLabSettings, onStarted: (run: ProducerRun) => void): Lab<ProducerLabItem> {
  return async function* (tools) {
    const run = new ProducerRun(tools, { name: topic, leaders: await createTopic(tools) }, settings)
    await run.change(settings)
    onStarted(run)
    const sending = setInterval(() => run.send(), sendIntervalMs)
    try {
      for (;;) {
        await pause(reportIntervalMs, undefined, { signal: tools.signal })
        yield run.take()
      }
    } finally {
      clearInterval(sending)
    }
  }
}

/** Resolves with the leader of each partition. */
async function createTopic({ admin, signal }: RunTools): Promise<readonly number[]> {
  await admin.createTopics([{ name: topic, numPartitions: partitions, replicationFactor: 3, configs }])
  for (;;) {
    const [description] = await admin.describeTopics([topic])
    const leaders = (description?.partitions ?? []).toSorted((a, b) => a.partition - b.partition).map(it => it.leader)
    if (leaders.length === partitions && leaders.every(leader => leader >= 0)) return leaders
    await pause(50, undefined, { signal })
  }
}

interface ActiveProducer {
  readonly producer: LabProducer
  /** Identifies the producer in the events that the UI is shown. */
  readonly tracked: TrackedProducer
  readonly settings: ProducerLabSettings
}

/** Memory that a record needs in addition to its value. */
const overheadBytes = 100

/** Joins the settings that take effect only with a new producer. When this text changes, the producer is replaced. */
const serializeProducerSettings = ({
  batchSize,
  lingerMs,
  compression,
  acks,
  inFlightMax,
  isIdempotent,
  partitioner,
}: ProducerLabSettings) => [batchSize, lingerMs, compression, acks, inFlightMax, isIdempotent, partitioner].join(' ')

/** An application that sends orders to one topic. Its settings may change at any time. */
class ProducerRun {
  readonly #bootstrap: string
  readonly #latency: NetworkLatency
  readonly #topic: string
  readonly #partitions: number
  readonly #tracker: PipelineTracker
  readonly #meter: ProducerMeter
  readonly #pace: LoadPace
  readonly #makeOrder = createOrderGenerator(Math.random)
  readonly #followers = new Set<RecordFollower>()
  /** Follower of the record being sent right now. */
  #sendingFollower: RecordFollower | undefined
  #settings: ProducerLabSettings
  #activeProducer: ActiveProducer | undefined
  /** Includes replaced producers, which close once their records are delivered. */
  readonly #openProducers = new Set<LabProducer>()
  #producerCount = 0
  #replacing: Promise<void> | undefined
  /** Bytes that were sent, but have neither been acknowledged nor failed yet. */
  #bufferedBytes = 0
  #isBufferFull = false

  constructor(
    tools: Pick<RunTools, 'bootstrap' | 'brokers' | 'atEnd'>,
    topic: { readonly name: string; readonly leaders: readonly number[] },
    settings: ProducerLabSettings,
  ) {
    const nowMs = performance.now()
    this.#bootstrap = tools.bootstrap
    tools.atEnd(() => Promise.all([...this.#openProducers].map(producer => producer.close())))
    this.#latency = new NetworkLatency(tools.brokers.faults)
    tools.atEnd(() => this.#latency.end())
    this.#topic = topic.name
    this.#partitions = topic.leaders.length
    this.#tracker = new PipelineTracker(topic.leaders, nowMs)
    this.#meter = new ProducerMeter(nowMs)
    this.#pace = new LoadPace(nowMs)
    this.#settings = settings
  }

  /** Resolves when the settings are in effect. If several changes come in a row, those in between may be skipped. */
  async change(settings: ProducerLabSettings): Promise<void> {
    this.#settings = settings
    this.#replacing ??= this.#replaceProducer().finally(() => (this.#replacing = undefined))
    await this.#replacing
    // Only the newest producer's responses are delayed, so that a replaced one finishes quickly.
    await this.#latency.set(toClientId(this.#producerCount), this.#settings.answerDelayMs)
  }

  async #replaceProducer(): Promise<void> {
    while (
      this.#activeProducer === undefined ||
      serializeProducerSettings(this.#activeProducer.settings) !== serializeProducerSettings(this.#settings)
    ) {
      const previous = this.#activeProducer
      this.#activeProducer = await this.#startProducer(this.#settings)
      if (previous !== undefined) void this.#retire(previous.producer)
    }
  }

  async #retire(producer: LabProducer): Promise<void> {
    await producer.close()
    this.#openProducers.delete(producer)
  }

  async #startProducer(settings: ProducerLabSettings): Promise<ActiveProducer> {
    const tracked = { number: ++this.#producerCount, batchSize: settings.batchSize, acks: settings.acks }
    const producer = openProducer(this.#bootstrap, settings, {
      followed: () => this.#sendingFollower,
      clientId: toClientId(tracked.number),
      onEvent: event => this.#onEvent(tracked, event),
    })
    this.#openProducers.add(producer)
    await producer.partitionsFor(this.#topic)
    return { producer, tracked, settings }
  }

  #onEvent(producer: TrackedProducer, event: ProducerEvent): void {
    this.#tracker.onEvent(producer, event, performance.now())
    this.#meter.onEvent(producer, event)
    for (const follower of this.#followers) follower.onEvent(producer.number, event)
  }

  /** Sends all records that are due. */
  send(): void {
    this.#isBufferFull = false
    const due = this.#pace.due(performance.now(), this.#settings.recordsPerSecond)
    for (let count = 0; count < due; count++) {
      if (this.#bufferedBytes > bufferMemory) {
        this.#isBufferFull = true
        return
      }
      this.#sendOne(this.#makeOrder(this.#settings))
    }
  }

  #sendOne(order: ReturnType<ReturnType<typeof createOrderGenerator>>, follower?: RecordFollower): void {
    const bytes = this.#settings.recordBytes + overheadBytes
    const sentAtMs = performance.now()
    this.#bufferedBytes += bytes
    this.#sendingFollower = follower
    this.#activeProducer?.producer.send({ topic: this.#topic, ...order }, (error, metadata) => {
      this.#bufferedBytes -= bytes
      if (metadata === undefined) this.#meter.failed()
      else this.#meter.delivered(performance.now() - sentAtMs)
      follower?.delivered(error, metadata)
    })
    this.#sendingFollower = undefined
  }

  /** Sends one extra record, and reports its progress until it is acknowledged or fails. */
  async *follow(signal: AbortSignal): AsyncGenerator<FollowedRecord, void> {
    await this.#replacing
    if (this.#activeProducer === undefined) return
    const { tracked, settings } = this.#activeProducer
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

type LabProducer = KafkaProducer<string, Order>

interface ProducerHooks {
  /** Follower of the record being sent right now, if there is one. */
  readonly followed: () => RecordFollower | undefined
  readonly clientId: string
  readonly onEvent: (event: ProducerEvent) => void
}

/** Kafka's default. At this limit the lab stops sending, where Java's `send` would block. */
const bufferMemory = 33_554_432

/** Idempotence requires acks=all, and producers reject the conflict. The lab lets `acks` win. */
const isIdempotent = ({ isIdempotent: isWanted, acks }: ProducerLabSettings): boolean => isWanted && acks === 'all'

function openProducer(bootstrap: string, settings: ProducerLabSettings, hooks: ProducerHooks): LabProducer {
  const properties: ProducerProperties<string, Order> = {
    'bootstrap.servers': bootstrap,
    'client.id': hooks.clientId,
    'batch.size': settings.batchSize,
    'linger.ms': settings.lingerMs,
    // Never reached, since the lab stops sending earlier.
    'buffer.memory': bufferMemory * 2,
    'compression.type': settings.compression,
    acks: settings.acks === 'all' ? 'all' : settings.acks === '1' ? 1 : 0,
    'max.in.flight.requests.per.connection': settings.inFlightMax,
    'enable.idempotence': isIdempotent(settings),
    'partitioner.class': settings.partitioner === 'roundRobin' ? partitioners.roundRobin() : null,
    ...createInterceptorAndSerializers(hooks),
  }
  const producer = new KafkaProducer<string, Order>(properties, nodeEnv())
  producer.observe(hooks.onEvent)
  return producer
}

/** The interceptor and the serializers that a record passes before it reaches the partitioner. */
function createInterceptorAndSerializers({ followed }: ProducerHooks) {
  let count = 0
  return {
    'interceptor.classes': [
      {
        onSend(record: ProducerRecord<string, Order>) {
          count += 1
          const value = `lab-${count}`
          followed()?.intercepted(`trace: ${value}`)
          return { ...record, headers: [{ key: 'trace', value }] }
        },
      },
    ],
    'key.serializer'(key: string, topic: string) {
      const bytes = serializers.string(key, topic)
      if (bytes !== null) followed()?.serializedKey(bytes)
      return bytes
    },
    'value.serializer'(value: Order, topic: string) {
      const bytes = serializers.json(value, topic)
      if (bytes !== null) followed()?.serializedValue(bytes)
      return bytes
    },
  }
}
