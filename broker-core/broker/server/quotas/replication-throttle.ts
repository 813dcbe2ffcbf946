import { resourceTypes } from '../../../kafka/model/config-values.ts'
import { topicConfig } from '../../../kafka/model/topic-configs.ts'
import type { CatchUpLimit } from '../../replication/ports.ts'
import { dynamicConfigs } from '../../controller/topic-settings.ts'
import { brokerValue, type BrokerLayers } from '../config-layers.ts'
import { rateWindow } from './rate-window.ts'
import { Rate } from './rate.ts'

type Configs = ReturnType<BrokerLayers['image']>['configs']
type ThrottledPartitions = 'all' | ReadonlySet<number>

/** Kafka's default is the largest long, which means no limit. */
const unlimitedRateMin = Number.MAX_SAFE_INTEGER

/**
 * Replication throttling (KIP-73, LEAD-12) for one side of this broker: `leader` limits what is sent to followers, and `follower` what
 * is fetched from leaders.
 * The limit is `<side>.replication.throttled.rate`. It covers the partitions in each topic's `<side>.replication.throttled.replicas`.
 * All traffic of these partitions counts, but only replicas outside of the ISR are held back.
 */
export class ReplicationThrottle implements CatchUpLimit {
  /** The sources of this broker's configs. `image()` returns the current cluster metadata, which has the dynamic ones. */
  readonly #layers: BrokerLayers
  readonly #nowMs: () => number
  readonly #rateConfigName: string
  readonly #replicasConfigName: string
  readonly #rate: Rate
  /** A cache, which is cleared whenever a dynamic config changes. */
  readonly #throttledByTopic = new Map<string, ThrottledPartitions>()
  #lastSeenConfigs: Configs | undefined
  #bytesPerSecond = Number.POSITIVE_INFINITY

  constructor(side: 'leader' | 'follower', layers: BrokerLayers, nowMs: () => number) {
    this.#layers = layers
    this.#nowMs = nowMs
    // The rate is measured from the first sample on, within the window that `replication.quota.window.*` configures.
    this.#rate = new Rate('since-first', rateWindow(layers, 'replication.'))
    this.#rateConfigName = `${side}.replication.throttled.rate`
    this.#replicasConfigName = `${side}.replication.throttled.replicas`
  }

  get isOn(): boolean {
    this.#refreshConfigs()
    return this.#bytesPerSecond < unlimitedRateMin
  }

  covers(topic: string, partition: number): boolean {
    this.#refreshConfigs()
    let throttled = this.#throttledByTopic.get(topic)
    if (throttled === undefined) {
      const image = this.#layers.image()
      const text = dynamicConfigs(image, resourceTypes.topic, topic).get(this.#replicasConfigName)
      throttled = throttledPartitions(text ?? topicConfig(this.#replicasConfigName)?.defaultValue ?? '', this.#layers.nodeId)
      this.#throttledByTopic.set(topic, throttled)
    }
    return throttled === 'all' || throttled.has(partition)
  }

  /**
   * Returns how many bytes may be transferred now. That is at most one second's worth, so that a quiet period is not followed by a
   * burst.
   */
  roomBytes(): number {
    this.#refreshConfigs()
    return Math.min(this.#rate.room(this.#bytesPerSecond, this.#nowMs()), this.#bytesPerSecond)
  }

  /** Counts bytes that were transferred. */
  took(bytes: number): void {
    if (bytes > 0) this.#rate.record(bytes, this.#nowMs())
  }

  /** Reads the limit again if the configs have changed. The metadata is immutable, so comparing references is enough. */
  #refreshConfigs(): void {
    const { configs } = this.#layers.image()
    if (configs === this.#lastSeenConfigs) return
    this.#lastSeenConfigs = configs
    this.#throttledByTopic.clear()
    this.#bytesPerSecond = Number(brokerValue(this.#layers, this.#rateConfigName) ?? Number.POSITIVE_INFINITY)
  }
}

/** Parses `partition:broker,…` and returns the partitions with this broker; `*` means all, empty or `none` no partition. */
export function throttledPartitions(text: string, brokerId: number): ThrottledPartitions {
  if (text.trim() === '*') return 'all'
  const partitions = new Set<number>()
  for (const item of text.split(',')) {
    const [partition, broker] = item.trim().split(':')
    if (broker !== undefined && Number(broker) === brokerId) partitions.add(Number(partition))
  }
  return partitions
}
