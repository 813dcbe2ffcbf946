// Rebuilds the state of a coordinator from the files of its internal topic, such as `__consumer_offsets`, without a running broker.
// The coordinator's own state machine does the work: `decode` turns a record into a "fact", which is one change of state, and `evolve`
// applies that fact to the state, in place. Each partition of the topic has a state of its own.
// Example: the first load replays offsets 0 to 999 of a partition. If a broker then appends ten records, the next load replays only those.
import { factsIn } from '../../broker-core/broker/coordinator/runtime/fact-reader.ts'
import type { Machine } from '../../broker-core/broker/coordinator/runtime/machine.ts'
import { type Compression, CompressionError } from '../../broker-core/kafka/env/codec.ts'
import { CorruptRecords } from '../../broker-core/kafka/records/record-reader.ts'
import { createYielder } from '../base/scheduling/async.ts'
import type { OpenedDirectory } from './opened-directory.ts'
import type { PartitionFiles } from './partition-files.ts'

interface InternalTopic {
  readonly directory: OpenedDirectory
  readonly topic: string
  readonly compression: Compression
}

type StoredMachine<State, Fact> = Pick<Machine<State, never, Fact, never>, 'initial' | 'evolve' | 'decode'>

/** What is needed to turn the bytes of a batch into changes of state. */
interface Decoding<State, Fact> {
  readonly machine: StoredMachine<State, Fact>
  readonly compression: Compression
}

interface ReplayedState<State> {
  readonly state: State
  /** The batches before this offset have been applied to `state`. */
  readonly endOffset: number
}

/** Returns a function that loads the state of each partition that the directory has of the topic. */
export function createStateLoader<State, Fact>(
  { directory, topic, compression }: InternalTopic,
  machine: StoredMachine<State, Fact>,
): () => Promise<readonly State[]> {
  const cached = new Map<number, ReplayedState<State>>()
  const update = async (): Promise<readonly State[]> => {
    const partitions = directory.topic(topic)?.partitions ?? []
    for (const { partition, files } of partitions) {
      const known = cached.get(partition) ?? { state: machine.initial(), endOffset: 0 }
      const endOffset = await replayNewBatches(files, known, { machine, compression })
      cached.set(partition, { state: known.state, endOffset })
    }
    return partitions.flatMap(({ partition }) => cached.get(partition)?.state ?? [])
  }
  // Each update starts when the previous one has succeeded or failed, so that no batch is applied twice.
  let lastUpdate: Promise<unknown> = Promise.resolve()
  return () => {
    const nextUpdate = lastUpdate.then(update, update)
    lastUpdate = nextUpdate
    return nextUpdate
  }
}

/** Applies the new batches to the state, and returns the offset up to which it is complete. */
async function replayNewBatches<State, Fact>(
  files: PartitionFiles,
  { state, endOffset: from }: ReplayedState<State>,
  { machine, compression }: Decoding<State, Fact>,
): Promise<number> {
  try {
    const endOffset = files.endOffset()
    if (endOffset <= from) return from
    // An internal topic can have millions of records.
    const yieldToEventLoop = createYielder()
    for (const batch of files.batches(from)) {
      applyBatch(state, batch, { machine, compression })
      await yieldToEventLoop()
    }
    return endOffset
  } catch (error) {
    // Ignore file system errors, which have a `code`, so that an unreadable or deleted file does not hide the other partitions.
    if ((error as NodeJS.ErrnoException).code === undefined) throw error
    return from
  }
}

/** If the batch is damaged, the rest of it is skipped. */
function applyBatch<State, Fact>(state: State, batch: Uint8Array, { machine, compression }: Decoding<State, Fact>): void {
  try {
    for (const { persisted, timestampMs } of factsIn(batch, compression)) {
      const fact = machine.decode(persisted, timestampMs)
      if (fact !== undefined) machine.evolve(state, fact)
    }
  } catch (error) {
    if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
  }
}
