// The MCP tools with which an AI agent can change a cluster.
import { z } from 'zod'
import { toFailure } from '../../base/failures.ts'
import { messageOf } from '../../base/process/process-end.ts'
import type { InputOf } from '../../contract/contract.ts'
import { FailureError, type RejectionCode } from '../../contract/failure.ts'
import { partitionerChoice } from '../../contract/partitioners.ts'
import type { PlannedPart, ProduceProgress } from '../../contract/views/records.ts'
import type { ClusterApi } from '../connection/cluster-api.ts'
import { CommandFailure } from '../shell/failure.ts'
import { replayDeadLetters } from './mcp-replay.ts'
import { resetOffsets } from './mcp-reset.ts'
import { tool, type Tool, truncateForResponse } from './mcp-tool.ts'

const generatedRecordsMax = 1_000

const encodingOutput = z.looseObject({ format: z.string() }).nullable()

/** Objects are not accepted, because their large numbers have already been rounded when the request is parsed. */
const partText = z.string({ error: 'expected a string: pass JSON as text, such as "{\\"id\\": 1}"' })

const produce = tool({
  name: 'produce',
  title: 'Produce records',
  description:
    'Sends one record, or generates valid ones. If the topic has a schema (Avro, Protobuf, JSON Schema), pass plain JSON as a string: it is encoded like the topic’s other records, or rejected with the reason and the schema. A null value deletes the key in a compacted topic: show the user the result of dryRun first.',
  input: {
    topic: z.string(),
    key: partText.nullable().optional(),
    keyBase64: z.base64().optional().describe('instead of key: binary data, which is written as it is'),
    value: partText
      .nullable()
      .optional()
      .describe(
        'a string, even for JSON; required unless valueBase64 or generate is given; null deletes the key in a compacted topic',
      ),
    valueBase64: z
      .base64()
      .optional()
      .describe('instead of value: bytes that are written as they are, even if the topic’s consumers cannot read them'),
    headers: z.record(z.string(), z.string().nullable()).optional().describe('such as {"trace-id": "a1"}'),
    partition: z.number().int().min(0).optional(),
    partitioner: partitionerChoice.describe('default: auto, which follows the topic’s records, or else uses murmur2'),
    subject: z.string().optional().describe('the subject of the value, if the topic has several'),
    type: z.string().optional().describe('the Avro record or Protobuf message of the value, if the topic has several'),
    keySubject: z.string().optional().describe('like subject, for the key'),
    keyType: z.string().optional().describe('like type, for the key'),
    generate: z
      .number()
      .int()
      .min(1)
      .max(generatedRecordsMax)
      .optional()
      .describe(
        'send this many records with random values that match the schema; key and headers may then contain {{counter}} or {{uuid}}, and an omitted key is generated if it has a schema',
      ),
    dryRun: z.boolean().optional().describe('only return what would be written'),
  },
  output: {
    topic: z.string(),
    partition: z.number().nullable().describe('with generate, that of the last record; in a dry run, null means any'),
    offset: z.number(),
    timestampMs: z.number(),
    produced: z.number().describe('how many records were written'),
    encoding: z.looseObject({ key: encodingOutput, value: encodingOutput }),
    wouldWrite: z.looseObject({ count: z.number() }),
    warnings: z.array(z.string()),
  },
  effect: 'replaces',
  async run(given, cluster) {
    const { topic, generate: count, partition = null, partitioner = 'auto' } = given
    if ([given.value, given.valueBase64, count].filter(it => it !== undefined).length !== 1)
      throw new CommandFailure('pass either value, valueBase64 or generate')
    if (given.key !== undefined && given.keyBase64 !== undefined) throw new CommandFailure('pass either key or keyBase64')
    const headers = Object.entries(given.headers ?? {}).map(([name, text]) => ({
      name,
      value: text === null ? null : { encoding: 'text' as const, text },
    }))
    const target = { topic, partition, partitioner, headers }
    const planning = cluster.call('records.planWrite', {
      ...target,
      key:
        given.keyBase64 !== undefined
          ? { text: given.keyBase64, isBase64: true }
          : { text: count === undefined ? (given.key ?? null) : given.key, subject: given.keySubject, type: given.keyType },
      value:
        given.valueBase64 === undefined
          ? { text: given.value, subject: given.subject, type: given.type }
          : { text: given.valueBase64, isBase64: true },
      fillPlaceholders: count !== undefined,
    })
    const plan = await planning.catch(throwWithArgumentAdvice)
    const summary = {
      encoding: { key: plan.key?.encoding ?? null, value: plan.value?.encoding ?? null },
      ...(plan.warnings.length > 0 && { warnings: plan.warnings }),
    }
    const page = ['topic', topic, 'messages']
    if (given.dryRun === true) {
      const isTombstone = plan.value === null && plan.key !== null
      const wouldWrite = {
        count: count ?? 1,
        key: describePart(plan.key),
        value: describePart(plan.value),
        headers: given.headers ?? {},
        ...(isTombstone && { effect: 'This is a tombstone. In a compacted topic, it deletes all earlier records of its key.' }),
      }
      const plannedPartition = count === undefined ? plan.partition : partition
      return { about: { topic, partition: plannedPartition, produced: 0, wouldWrite, ...summary }, link: { page } }
    }
    const record = { ...target, key: plan.key?.input ?? null, value: plan.value?.input ?? null }
    if (count !== undefined) {
      const generate = (['key', 'value'] as const).filter(part => plan[part]?.example !== undefined)
      const { last, acked } = await produceGenerated(cluster, { ...record, count, generate })
      return { about: { topic, ...last, produced: acked, ...summary }, link: { page } }
    }
    const {
      latencyMs: _latencyMs,
      partitionerNote: _note,
      validationNote: _validationNote,
      ...delivery
    } = await cluster.call('records.produce', record)
    return {
      about: { ...delivery, produced: 1, ...summary },
      link: { page: [...page, 'record', String(delivery.partition), String(delivery.offset)] },
    }
  },
})

const bytesAdvice = 'To write exactly these bytes, pass them as keyBase64 or valueBase64.'

const argumentAdvice: Readonly<Partial<Record<RejectionCode, string>>> = {
  poison: bytesAdvice,
  'format-guess': bytesAdvice,
  'unknown-partitioner': 'Pass partition, or a partitioner such as murmur2.',
}

/** An agent cannot confirm a record, so it learns which arguments overrule a rejection. */
function throwWithArgumentAdvice(error: unknown): never {
  const failure = toFailure(error)
  const advice = failure.rejection && argumentAdvice[failure.rejection.code]
  throw advice === undefined ? error : new FailureError({ ...failure, hint: [failure.hint ?? [], advice].flat().join(' ') })
}

const describePart = (part: PlannedPart | null) =>
  part && {
    ...(part.example === undefined
      ? { text: truncateForResponse(part.input.text) }
      : { example: truncateForResponse(part.example) }),
    sizeBytes: part.sizeBytes,
  }

async function produceGenerated(
  cluster: ClusterApi,
  request: Omit<InputOf<'records.produceMany'>, 'connection'>,
): Promise<ProduceProgress> {
  let ackedCount = 0
  try {
    return await cluster.run('records.produceMany', request, { onItem: progress => (ackedCount = progress.acked) })
  } catch (error) {
    if (ackedCount === 0) throw error
    throw new CommandFailure(`${messageOf(error)} (at least ${ackedCount} of the records were written)`)
  }
}

const createTopic = tool({
  name: 'create_topic',
  title: 'Create a topic',
  description: 'Creates a topic.',
  input: {
    topic: z.string(),
    partitions: z.number().int().min(1).optional(),
    replicationFactor: z.number().int().min(1).optional(),
    configs: z.record(z.string(), z.string()).optional().describe('such as {"retention.ms": "60000"}'),
  },
  output: { name: z.string(), topicId: z.string().nullable(), partitions: z.number(), replicationFactor: z.number() },
  effect: 'adds',
  async run({ topic, partitions = null, replicationFactor = null, configs = {} }, cluster) {
    const created = await cluster.call('topics.create', { topic, partitions, replicationFactor, configs })
    return {
      about: {
        name: created.name,
        topicId: created.topicId,
        partitions: created.partitionCount,
        replicationFactor: created.replicationFactor,
        error: 'NONE',
        message: '',
      },
      link: { page: ['topic', topic, 'messages'] },
    }
  },
})

export const writingTools: readonly Tool[] = [produce, createTopic, resetOffsets, replayDeadLetters]
