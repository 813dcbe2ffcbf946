// A member of the consumer group in the interactive lab, where a learner can slow it down, pause it, stop it or crash it.
import { setTimeout as sleep } from 'node:timers/promises'
import type { ConsumerRecord } from '../../../../broker-core/client/consumer/consumer-types.ts'
import { KafkaConsumer } from '../../../../broker-core/client/consumer/consumer.ts'
import { KafkaClientError, type ConsumerEvent } from '../../../../broker-core/client/node/index.ts'
import type { ConsumerProperties } from '../../../../broker-core/client/properties/consumer-properties.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import type { labCommits } from '../../../contract/limits.ts'
import { killableEnv } from './killable-env.ts'

export interface ApplicationEvents {
  assigned(partitions: readonly number[]): void
  /** The partitions were revoked or lost. */
  gaveUp(partitions: readonly number[]): void
  /** In the lab, each record's value is a number. */
  processed(partition: number, recordNumber: number): void
  /** The member did not poll for so long that it left the group. */
  absent(): void
  commitRefused(): void
  failed(error: unknown): void
}

export interface ApplicationOptions {
  readonly topic: string
  /** When to commit: by auto-commit, `before` processing, `after` it (or `asynchronous`, without waiting), or never. */
  readonly commit: (typeof labCommits)[number]
  readonly properties: ConsumerProperties<string, string>
}

const quickProcessingMs = 40
const slowProcessingMs = 400

/** A typical consumer application: it polls, processes record by record, and commits. It has its own client and connections. */
export class ConsumerApplication {
  readonly #options: ApplicationOptions
  readonly #events: ApplicationEvents
  /** The client's network and timers, which can be cut off to simulate a crash. */
  readonly #killable = killableEnv(nodeEnv())
  readonly #consumer: KafkaConsumer<string, string>
  readonly #pauseGate = new Gate()
  readonly #pollLoop: Promise<void>
  #isStopping = false
  #isKilled = false
  isSlow = false

  constructor(options: ApplicationOptions, events: ApplicationEvents) {
    this.#options = options
    this.#events = events
    this.#consumer = new KafkaConsumer(
      { ...options.properties, 'enable.auto.commit': options.commit === 'automatic' },
      this.#killable.env,
    )
    this.#consumer.observe(event => this.#onEvent(event))
    this.#consumer.subscribe(options.topic)
    this.#pollLoop = this.#run()
  }

  identity(): { readonly memberId: string; readonly generation: number } {
    const { memberId, generationId: generation } = this.#consumer.groupMetadata()
    return { memberId, generation }
  }

  #onEvent(event: ConsumerEvent): void {
    if (this.#isKilled && event.type === 'partitionsAssigned') return
    if (event.type === 'partitionsAssigned') this.#events.assigned(toPartitionNumbers(event.partitions))
    else if (event.type === 'partitionsRevoked' || event.type === 'partitionsLost')
      this.#events.gaveUp(toPartitionNumbers(event.partitions))
    else if (event.type === 'trouble' && event.error.code === 'UNKNOWN_MEMBER_ID') this.#events.absent()
  }

  async #run(): Promise<void> {
    try {
      while (!this.#isStopping) {
        await this.#pauseGate.pass()
        await this.#pollAndProcess()
      }
    } catch (error) {
      if (!this.#isKilled) this.#events.failed(error)
    }
  }

  async #pollAndProcess(): Promise<void> {
    const { commit } = this.#options
    const records = await this.#consumer.poll()
    if (records.length === 0) return
    if (commit === 'before') await this.#commit()
    for (const record of records) {
      await this.#process(record)
      if (this.#isKilled) return
    }
    if (commit === 'after') await this.#commit()
    if (commit === 'asynchronous') this.#consumer.commitAsync()
  }

  async #process({ partition, value }: ConsumerRecord<string, string>): Promise<void> {
    await sleep(this.isSlow ? slowProcessingMs : quickProcessingMs)
    await this.#pauseGate.pass()
    if (!this.#isKilled) this.#events.processed(partition, Number(value))
  }

  /** If the coordinator rejects a commit, the partition's new owner processes those records again. */
  async #commit(): Promise<void> {
    await this.#consumer.commitSync().catch((error: unknown) => {
      if (!(error instanceof KafkaClientError)) throw error
      this.#events.commitRefused()
    })
  }

  pause(): void {
    this.#pauseGate.close()
  }

  resume(): void {
    this.#pauseGate.open()
  }

  /** Shuts down cleanly: finishes the current records, gives up its partitions, and leaves the group. */
  async stop(): Promise<void> {
    this.#isStopping = true
    this.#pauseGate.open()
    this.#consumer.wakeup()
    await this.#pollLoop
    await this.#consumer.close().catch(() => undefined)
    this.kill()
  }

  /** Simulates a crash: nothing is sent to the brokers. */
  kill(): void {
    this.#isStopping = true
    this.#isKilled = true
    this.#killable.kill()
  }
}

const toPartitionNumbers = (partitions: readonly { readonly partition: number }[]): readonly number[] =>
  partitions.map(({ partition }) => partition).sort((a, b) => a - b)

/** Lets callers pass while it is open, and makes them wait while it is closed. */
class Gate {
  #isOpen = true
  #waiting: (() => void)[] = []

  close(): void {
    this.#isOpen = false
  }

  open(): void {
    this.#isOpen = true
    const waiting = this.#waiting
    this.#waiting = []
    for (const resume of waiting) resume()
  }

  async pass(): Promise<void> {
    while (!this.#isOpen) await new Promise<void>(resolve => this.#waiting.push(resolve))
  }
}
