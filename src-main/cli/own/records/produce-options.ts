import { topicName } from '../../../contract/calls/common.ts'
import type { CommandContext } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { flag, inGroup, oneOf, repeatableOption, text, typedInteger } from '../../shell/options.ts'
import { avroJsonOption } from './avro-json-option.ts'
import { schemaOptions } from './command-decoding.ts'
import { partitionerOption } from './partitioner-option.ts'

export const produceOptions = {
  key: text('TEXT', 'the key; arguments may have placeholders such as {{uuid}} and {{counter}}'),
  value: text('TEXT', 'the value, as JSON if the topic has a schema (default: read standard input)'),
  header: repeatableOption('NAME=VALUE', 'a header; may be repeated'),
  tombstone: flag('send a null value, which deletes the key in a compacted topic'),
  partition: typedInteger('N', 'the partition (default: chosen by the key)'),
  partitioner: partitionerOption,
  subject: text('NAME', "the subject of the value's schema, if the topic has several"),
  type: text('NAME', 'the Avro record or Protobuf message of the value, if the topic has several'),
  'no-encode': flag('write keys and values as they are, even if consumers cannot read them'),
  'avro-json': avroJsonOption,
  registry: text('URL', schemaOptions.registry.help),
  ...inGroup('many records', {
    generate: flag("generate random values that match the topic's schema"),
    count: typedInteger('N', 'how many records to send with --value, --tombstone or --generate (default: 1)'),
    rate: typedInteger('N', 'at most this many records per second'),
  }),
  ...inGroup('standard input: one value per line, or the records of browse --editable', {
    format: oneOf(['jsonl', 'text'] as const, 'default: jsonl if the input starts with { or [; JSON may span lines'),
    'whole-value': flag('use each JSON object as a value, even if it looks like a record'),
    'keep-partitions': flag("keep the records' original partitions, instead of partitioning by key"),
    'keep-times': flag("keep the records' original timestamps, instead of using the current time"),
  }),
}

export type ProduceContext = CommandContext<typeof produceOptions>

export interface ProduceArguments {
  readonly topic: string
  readonly headers: { readonly name: string; readonly text: string }[]
  readonly readsInput: boolean
}

const valueOptions = ['value', 'tombstone', 'generate'] as const
const inputOptions = ['format', 'whole-value', 'keep-partitions', 'keep-times'] as const
const conflicts = [
  ['value', 'tombstone'],
  ['value', 'generate'],
  ['tombstone', 'generate'],
  ['tombstone', 'subject'],
  ['tombstone', 'type'],
  ['no-encode', 'generate'],
  ['no-encode', 'subject'],
  ['no-encode', 'type'],
  ['partition', 'keep-partitions'],
  ...valueOptions.flatMap(first => inputOptions.map(second => [first, second] as const)),
] as const

export function parseProduceArguments({ given, rest, io }: ProduceContext): ProduceArguments {
  const [topic, ...extraArguments] = rest
  if (topic === undefined || extraArguments.length > 0)
    throw new UsageFailure(`name one topic, as in: produce orders --key A-1 --value '{"total":5}'`)
  if (!topicName.safeParse(topic).success) throw new UsageFailure(`${JSON.stringify(topic)} is not a valid topic name`)
  const isGiven = (name: keyof typeof produceOptions) => given[name] !== undefined && given[name] !== false
  const conflict = conflicts.find(names => names.every(isGiven))
  if (conflict !== undefined) throw new UsageFailure(`--${conflict[0]} and --${conflict[1]} cannot be combined`)
  for (const [name, min] of [
    ['partition', 0],
    ['count', 1],
    ['rate', 1],
  ] as const)
    if ((given[name] ?? min) < min) throw new UsageFailure(`--${name} must be at least ${min}`)
  if (given.tombstone && given.key === undefined) throw new UsageFailure('--tombstone needs the --key to delete')
  const readsInput = !valueOptions.some(isGiven)
  if (readsInput && given.count !== undefined) throw new UsageFailure('--count needs --value, --tombstone or --generate')
  if (readsInput && io.inputKind === 'terminal')
    throw new UsageFailure(
      'there is nothing to produce: add --value, --tombstone or --generate, or pipe records into the command',
    )
  return { topic, headers: given.header.map(parseHeader), readsInput }
}

function parseHeader(argument: string): ProduceArguments['headers'][number] {
  const separatorAt = argument.indexOf('=')
  if (separatorAt < 1) throw new UsageFailure(`--header must be NAME=VALUE, not ${JSON.stringify(argument)}`)
  return { name: argument.slice(0, separatorAt), text: argument.slice(separatorAt + 1) }
}
