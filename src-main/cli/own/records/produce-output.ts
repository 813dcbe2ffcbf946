import type { Failure, RejectionCode } from '../../../contract/failure.ts'
import type { ProducedRange } from '../../../contract/views/records.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import type { CommandApi } from '../../connection/command-api.ts'
import { avroJsonAdvice } from './avro-json-option.ts'
import { formatSeekPosition } from '../../../shared/seek/seek-target.ts'

/** What the brokers have acknowledged. `--json` prints this. */
export interface ProduceResult {
  readonly topic: string
  readonly records: number
  readonly partitions: readonly ProducedRange[]
  /** How many further records may have been written. Null if that is unknown. */
  readonly unconfirmed: number | null
  /** For standard input that was not produced to its end: every line before this one was written. */
  readonly nextLine?: number
  /** Names the partitioner that was chosen, if the topic's producers use several. */
  readonly partitionerNote?: string | undefined
  /** Says why a record could not be validated against its JSON Schema. */
  readonly validationNote?: string | undefined
}

const listedPartitionsMax = 20

const describeOffsets = ({ firstOffset, lastOffset }: ProducedRange): string =>
  firstOffset === lastOffset ? `offset ${firstOffset}` : `offsets ${firstOffset} to ${lastOffset}`

export function describeProduced({ topic, records, partitions }: ProduceResult): string {
  const summary = `Produced ${plural(records, 'record')} to ${topic}`
  const [first] = partitions
  if (first !== undefined && records === 1)
    return `Produced 1 record to ${formatSeekPosition({ topic, partition: first.partition, offset: first.firstOffset })}.`
  if (first !== undefined && partitions.length === 1)
    return `${summary}, partition ${first.partition}, ${describeOffsets(first)}.`
  const lines = partitions
    .slice(0, listedPartitionsMax)
    .map(range => `  partition ${range.partition}: ${plural(range.records, 'record')}, ${describeOffsets(range)}`)
  const unlistedCount = partitions.length - lines.length
  if (unlistedCount > 0) lines.push(`  and ${plural(unlistedCount, 'more partition')}, which --json lists`)
  return [`${summary}:`, ...lines].join('\n')
}

/** Says what was written before a failure or a stop. */
export function describeIncomplete({ records, unconfirmed, nextLine }: ProduceResult): string {
  if (records === 0 && unconfirmed === 0) return 'Nothing was produced.'
  const written = `${plural(records, 'record')} ${records === 1 ? 'was' : 'were'} produced`
  const line = nextLine === undefined ? undefined : formatCount(nextLine)
  if (unconfirmed === 0) return `${written}${line === undefined ? '' : `, and line ${line} is the first that is missing`}.`
  const doubt = `${unconfirmed === null ? 'more' : `another ${formatCount(unconfirmed)}`} may have been: check the topic`
  return `${written}, and ${doubt}.${line === undefined ? '' : ` Line ${line} is the first that may be missing.`}`
}

const asIsAdvice = 'Add --no-encode to write it as it is, which consumers may not be able to read.'
const timeAdvice = 'A record gets the current time without --keep-times and a “timestamp” in its line.'

const flagAdvice: Readonly<Partial<Record<RejectionCode, string>>> = {
  poison: asIsAdvice,
  'format-guess': asIsAdvice,
  'foreign-schema-id': asIsAdvice,
  'line-schema': 'Add --subject to encode with the latest version of a subject.',
  'missing-key': 'Set the key with --key.',
  retention: timeAdvice,
  timestamp: timeAdvice,
  'no-such-partition': 'The key decides without --partition, --keep-partitions and a “partition” in the line.',
  'unknown-partitioner': 'Add --partitioner murmur2 to hash the key as Java does, or name its partition with --partition.',
}

export const createTopicAdvice = 'Create it first, for example with brokerbench topics --create.'

/** The advice for a record that needs a schema, if the cluster has no registry. */
export const listRegistryAdvice = ({ rejection }: Failure, { hasRegistry }: Pick<CommandApi, 'hasRegistry'>): string[] =>
  !hasRegistry && (rejection?.code === 'poison' || rejection?.code === 'line-schema')
    ? ['--registry URL names a schema registry.']
    : []

export function listAdvice(failure: Failure, cluster: CommandApi): string[] {
  const { hint, reason, rejection, invalidBytes, kafkaError } = failure
  if (invalidBytes !== undefined) return ['Convert the input to UTF-8, for example with iconv.']
  if (reason === 'AMBIGUOUS_NOTATION') return [avroJsonAdvice]
  if (reason === 'AMBIGUOUS_FILE') return ['Correct the line, or add --whole-value if each JSON object is a value.']
  if (kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION') return [createTopicAdvice]
  return [listRegistryAdvice(failure, cluster), hint ?? [], (rejection && flagAdvice[rejection.code]) ?? []].flat()
}
