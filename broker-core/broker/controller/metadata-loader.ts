import type { Logger } from '../../kafka/env/logger.ts'
import type { Timers } from '../../kafka/env/clock.ts'
import type { RaftBatch } from '../consensus/ports.ts'
import type { RaftListener, RaftNode } from '../consensus/raft-node.ts'
import { draftImage, type ImageDraft } from './image-draft.ts'
import { emptyImage, type MetadataDelta, type MetadataImage, type MetadataSubscriber, type MetadataView } from './image.ts'
import type { MetadataRecord } from './metadata-records.ts'
import { decodeMetadataRecord } from './metadata-record-codec.ts'
import { MetadataSnapshotWriter } from './snapshot-writer.ts'

/**
 * The committed metadata of this node. The loader applies records from the quorum to an image (an immutable view of all
 * metadata), reports each change to its subscribers, and writes snapshots so that the log stays small. Broker and controller share one.
 *
 * Usage: `raft.subscribe(metadata.listener)`, then `metadata.snapshotInto(raft)`, then `raft.start()`.
 */
export interface MetadataLoader extends MetadataView {
  /** Receives the committed batches and snapshots from the Raft node. */
  readonly listener: RaftListener
  /** Starts to write snapshots to this node's log. */
  snapshotInto(raft: RaftNode, limits?: SnapshotLimits): void
  /** Bytes and batches applied since the last snapshot, for display. */
  sinceSnapshot(): { readonly bytes: number; readonly batches: number }
}

/** Kafka's `metadata.log.max.record.bytes.between.snapshots` and `metadata.log.max.snapshot.interval.ms`. */
export interface SnapshotLimits {
  readonly bytes: number
  readonly intervalMs: number
}

interface MetadataLoaderOptions {
  readonly clusterId: string
  readonly timers: Timers
  readonly logger: Logger
  /** Rewrites each record before it is applied, for example to replace an outdated broker address. */
  readonly correct?: (record: MetadataRecord) => MetadataRecord
}

const defaultLimits: SnapshotLimits = { bytes: 20 * 1024 * 1024, intervalMs: 3_600_000 }

/** The maximum number of callers that wait for an offset with `whenAtLeast`. Further calls return false, as if they had timed out. */
const waitersMax = 10_000

interface Waiter {
  readonly offset: number
  resolve(reached: boolean): void
}

export const metadataLoader = (options: MetadataLoaderOptions): MetadataLoader => new Loader(options)

class Loader implements MetadataLoader {
  readonly listener: RaftListener
  readonly #options: MetadataLoaderOptions
  readonly #subscribers = new Set<MetadataSubscriber>()
  readonly #appliedSinceSnapshot = { bytes: 0, batches: 0 }
  #image: MetadataImage
  #waiters: Waiter[] = []
  #snapshotWriter: MetadataSnapshotWriter | undefined

  constructor(options: MetadataLoaderOptions) {
    this.#options = options
    this.#image = emptyImage(options.clusterId)
    this.listener = {
      loadSnapshot: (values, endOffset, epoch) => this.#loadSnapshot(values, { offset: endOffset, epoch }),
      commit: batch => this.#applyBatch(batch),
      leaderChanged() {},
    }
  }

  image(): MetadataImage {
    return this.#image
  }

  subscribe(subscriber: MetadataSubscriber): () => void {
    this.#subscribers.add(subscriber)
    return () => void this.#subscribers.delete(subscriber)
  }

  /** Resolves with true once the image has reached this offset, and with false after the timeout. */
  whenAtLeast(offset: number, timeoutMs: number): Promise<boolean> {
    if (this.#image.offset >= offset) return Promise.resolve(true)
    if (this.#waiters.length >= waitersMax) return Promise.resolve(false)
    return new Promise(resolve => {
      const cancel = this.#options.timers.after(timeoutMs, () => {
        this.#waiters = this.#waiters.filter(other => other !== waiter)
        resolve(false)
      })
      const waiter: Waiter = {
        offset,
        resolve(reached) {
          cancel()
          resolve(reached)
        },
      }
      this.#waiters.push(waiter)
    })
  }

  snapshotInto(raft: RaftNode, limits = defaultLimits): void {
    this.#snapshotWriter = new MetadataSnapshotWriter({
      raft,
      timers: this.#options.timers,
      logger: this.#options.logger,
      bytesBetweenSnapshots: limits.bytes,
      intervalMs: limits.intervalMs,
      image: () => this.#image,
      bytesSinceSnapshot: () => this.#appliedSinceSnapshot.bytes,
      onSnapshotStarted: () => this.#resetSnapshotCounters(),
    })
  }

  sinceSnapshot(): { readonly bytes: number; readonly batches: number } {
    return this.#appliedSinceSnapshot
  }

  #resetSnapshotCounters(): void {
    this.#appliedSinceSnapshot.bytes = 0
    this.#appliedSinceSnapshot.batches = 0
  }

  #loadSnapshot(values: readonly Uint8Array[], position: { offset: number; epoch: number }): void {
    // A draft collects the changes to an image. `finish` returns them as a delta, whose `next` is the new image.
    const draft = draftImage(emptyImage(this.#options.clusterId))
    applyValues(draft, values, this.#options)
    this.#resetSnapshotCounters()
    this.#publish(toReplacementDelta(this.#image, draft.finish(position)))
  }

  #applyBatch(batch: RaftBatch): void {
    const draft = draftImage(this.#image)
    applyValues(draft, batch.values, this.#options)
    for (const value of batch.values) this.#appliedSinceSnapshot.bytes += value.length
    this.#appliedSinceSnapshot.batches += 1
    this.#publish(draft.finish({ offset: batch.lastOffset + 1, epoch: batch.epoch }))
    // A batch without values only has Raft control records, which do not change the metadata.
    if (batch.values.length > 0) this.#snapshotWriter?.writeIfDue()
  }

  #publish(delta: MetadataDelta): void {
    this.#image = delta.next
    for (const subscriber of this.#subscribers) subscriber(delta)
    const satisfiedWaiters = this.#waiters.filter(waiter => waiter.offset <= this.#image.offset)
    if (satisfiedWaiters.length === 0) return
    this.#waiters = this.#waiters.filter(waiter => waiter.offset > this.#image.offset)
    for (const waiter of satisfiedWaiters) waiter.resolve(true)
  }
}

function applyValues(
  draft: ImageDraft,
  values: readonly Uint8Array[],
  { correct = record => record }: MetadataLoaderOptions,
): void {
  for (const value of values) draft.apply(correct(decodeMetadataRecord(value)))
}

/** A snapshot replaces the whole image. Subscribers are told that the topics it lacks were deleted, and that all else has changed. */
function toReplacementDelta(previous: MetadataImage, loaded: MetadataDelta): MetadataDelta {
  const { next } = loaded
  return {
    previous,
    next,
    changedTopicIds: new Set(next.topicsById.keys()),
    deletedTopics: [...previous.topicsById.values()].filter(topic => !next.topicsById.has(topic.topicId)),
    changedConfigKeys: new Set([...previous.configs.keys(), ...next.configs.keys()]),
    brokersChanged: true,
    featuresChanged: true,
    quotasChanged: true,
  }
}
