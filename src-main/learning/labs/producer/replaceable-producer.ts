// A Kafka producer cannot be reconfigured, but the user of the producer lab can change settings such as `linger.ms` at any time. So this
// file starts a new producer for each change. The previous producer is closed in the background, once it has delivered its records.
import type { ProducerEvent } from '../../../../broker-core/client/node/index.ts'
import type { ProducerLabSettings } from './load.ts'
import { type LabProducer, type LabProducerHooks, openLabProducer } from './open-lab-producer.ts'
import type { TrackedProducer } from './pipeline-tracker.ts'

interface ActiveProducer {
  readonly producer: LabProducer
  /** Identifies the producer as the source of its events. */
  readonly tracked: TrackedProducer
  /** The settings with which the producer was started. */
  readonly settings: ProducerLabSettings
}

interface ReplaceableProducerOptions {
  readonly bootstrap: string
  readonly topic: string
  /** Returns the user's latest settings. */
  readonly getSettings: () => ProducerLabSettings
  readonly findFollower: LabProducerHooks['findFollower']
  /** Gets the events of all producers, including replaced ones. */
  readonly onEvent: (producer: TrackedProducer, event: ProducerEvent) => void
}

/** The settings that take effect only with a new producer. The others, such as the rate of records, need no replacement. */
const producerSettingNames = [
  'batchSize',
  'lingerMs',
  'compression',
  'acks',
  'inFlightMax',
  'isIdempotent',
  'partitioner',
] as const

export class ReplaceableProducer {
  /** The producer to send with. Undefined until the first one has started. */
  active: ActiveProducer | undefined
  /** The replacement that is in progress, if any. */
  replacement: Promise<void> | undefined
  readonly #options: ReplaceableProducerOptions
  /** Includes replaced producers that are still closing. */
  readonly #openProducers = new Set<LabProducer>()
  #startedCount = 0

  constructor(options: ReplaceableProducerOptions) {
    this.#options = options
  }

  get newestClientId(): string {
    return `producer-lab-${this.#startedCount}`
  }

  /** Resolves when the active producer has the latest settings. If several changes come in a row, those in between may be skipped. */
  applySettings(): Promise<void> {
    this.replacement ??= this.#replaceWhileOutdated().finally(() => (this.replacement = undefined))
    return this.replacement
  }

  /** This is a loop, because the user may change the settings again while a producer is starting. */
  async #replaceWhileOutdated(): Promise<void> {
    while (this.#isOutdated()) {
      const previous = this.active
      this.active = await this.#start(this.#options.getSettings())
      if (previous !== undefined) void this.#retire(previous.producer)
    }
  }

  #isOutdated(): boolean {
    const { active } = this
    const latest = this.#options.getSettings()
    return active === undefined || producerSettingNames.some(name => active.settings[name] !== latest[name])
  }

  async #start(settings: ProducerLabSettings): Promise<ActiveProducer> {
    const { bootstrap, topic, findFollower, onEvent } = this.#options
    this.#startedCount += 1
    const tracked = { number: this.#startedCount, batchSize: settings.batchSize, acks: settings.acks }
    const producer = openLabProducer(bootstrap, this.newestClientId, settings, {
      findFollower,
      onEvent: event => onEvent(tracked, event),
    })
    this.#openProducers.add(producer)
    // Loads the topic's metadata, so that the first records need not wait for it.
    await producer.partitionsFor(topic)
    return { producer, tracked, settings }
  }

  async #retire(producer: LabProducer): Promise<void> {
    await producer.close()
    this.#openProducers.delete(producer)
  }

  closeAll(): Promise<unknown> {
    return Promise.all([...this.#openProducers].map(producer => producer.close()))
  }
}
