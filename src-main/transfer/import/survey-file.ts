// Reads a file once, if necessary, to learn what its import depends on: which topics and partitions its records come from, whether they are in offset
// order, and the types of a table's columns.
import { badInput } from '../../base/failures.ts'
import type { FailureError } from '../../contract/failure.ts'
import type { SourceTopicChoice } from '../../contract/views/transfer.ts'
import { OffsetOrderCheck } from './offset-order.ts'
import { openRecordFile, type RecordFileRequest } from './open-record-file.ts'
import { type ReadRecord, type RecordFile, validateRecords } from './record-file.ts'
import type { FindTargetTypes } from './table-file.ts'

/** A sample for the placement of keys. It takes from every partition, because an export may list one after the other. */
const sampledPerPartitionMax = 200
const sampledMax = 20_000

export interface SurveyRequest extends RecordFileRequest {
  /** The target. */
  readonly topic: string
  readonly signal: AbortSignal
}

export interface SurveyOptions {
  readonly findTargetTypes?: FindTargetTypes
  /** Reads only this much of the file. */
  readonly bytesMax?: number
  readonly onProgress?: (bytes: number) => void
}

interface SampledRecord {
  readonly key: Uint8Array | null
  /** Set if the key is text that a schema has decoded. */
  readonly keyEnvelope: string | undefined
  readonly partition: number
}

export interface FileSurvey {
  /** Its `batches` have the selected records. */
  readonly file: RecordFile
  /** True if the records must be sorted by offset. */
  readonly isReordered: boolean
  /** Undefined if the file names no topics, or certainly only one. */
  readonly topics: SourceTopicChoice | undefined
  readonly source: {
    readonly records: readonly SampledRecord[]
    readonly highestPartition: number
  }
  /** Returns why the first invalid line is rejected. It reads the file if the survey has not had to. */
  findProblem(): Promise<FailureError | null>
}

/** Of a file of several topics, only the target's own records are selected, unless the request has a `sourceTopic`. */
export async function surveyFile(request: SurveyRequest, options: SurveyOptions = {}): Promise<FileSurvey> {
  const survey = await surveySelection(request, options)
  const { topics } = survey
  const hasOwnRecords = topics?.counts.some(it => it.topic === request.topic) === true
  if (request.sourceTopic !== undefined || !hasOwnRecords) return survey
  return await surveySelection({ ...request, sourceTopic: request.topic }, options)
}

async function surveySelection(request: SurveyRequest, options: SurveyOptions): Promise<FileSurvey> {
  const { signal, sourceTopic: selected } = request
  const file = await openRecordFile(request, options.findTargetTypes)
  const { sourceTopics } = file
  if (typeof selected === 'string' && sourceTopics === undefined)
    throw badInput(`${request.path} does not name the topics of its records, so none can be selected`)
  const order = new OffsetOrderCheck()
  const sample = new SourceSample()
  const readFile = async () => {
    const withoutValues = { batches: () => file.batches({ skipsValues: true }) }
    const result = await validateRecords(withoutValues, {
      ...options,
      onRecord(read) {
        order.observe(read)
        sample.observe(read)
      },
      onProgress(bytes) {
        signal.throwIfAborted()
        options.onProgress?.(bytes)
      },
    })
    signal.throwIfAborted()
    return result
  }
  const result = file.needsSurvey ? await readFile() : undefined
  const isWhole = result?.counts.isWhole === true && result.problem === null
  const isReordered = isWhole && !order.isOrdered
  const topicCounts = sourceTopics?.list() ?? []
  const areAllListed = isWhole && sourceTopics?.hasUnlisted !== true
  const mayHaveSeveral = topicCounts.length > (areAllListed ? 1 : 0)
  return {
    file,
    isReordered,
    topics: mayHaveSeveral
      ? { counts: topicCounts, isWhole: areAllListed, ...(selected !== undefined && { selected }) }
      : undefined,
    source: { records: sample.records, highestPartition: sample.highestPartition },
    findProblem: async () => (result ?? (await readFile())).problem,
  }
}

class SourceSample {
  readonly records: SampledRecord[] = []
  highestPartition = 0
  readonly #countsByPartition = new Map<number, number>()

  observe({ record, position }: ReadRecord): void {
    // With --by-key, the record has no partition, but its position still shows the source's partitioner.
    const partition = record.partition ?? position?.partition
    if (partition === undefined) return
    this.highestPartition = Math.max(this.highestPartition, partition)
    const count = this.#countsByPartition.get(partition) ?? 0
    if (count === sampledPerPartitionMax || this.records.length === sampledMax) return
    this.#countsByPartition.set(partition, count + 1)
    // A view would keep its whole pool in memory.
    this.records.push({ key: record.key?.slice() ?? null, keyEnvelope: record.envelopes?.key, partition })
  }
}
