// The API of the labs, which are interactive lessons about consumer groups, producers and other parts of Kafka. They run on a practice
// cluster of their own and never change the user's clusters, so all operations have `writes: false`.
import { z } from 'zod'
import { labAssignors, labCommits, labMembersMax, labPartitionsMax } from '../limits.ts'
import type { ConsumerLabItem } from '../views/lab-consumer.ts'
import type { FollowedRecord, ProducerLabItem } from '../views/lab-producer.ts'
import type { ExperimentItem, ExperimentView, PracticeClusterView } from '../views/labs.ts'
import { call, noInput, stream } from './common.ts'

const runExperiment = z.object({
  experiment: z.string().min(1).max(100),
  /** The index in the experiment's `variants`. It keeps its meaning from release to release. */
  variant: z.number().int().min(0).max(100).default(0),
})

export const consumerLabSettings = z
  .object({
    protocol: z.enum(['classic', 'consumer']),
    assignor: z.enum(['range', 'roundrobin', 'sticky', 'cooperative-sticky', 'uniform']),
    /** True for static members, which the group recognizes by their `group.instance.id`. */
    isStatic: z.boolean(),
    partitions: z.int().min(1).max(labPartitionsMax),
    /** The number of members at the start. More can join later. */
    members: z.int().min(0).max(labMembersMax),
    /** How the members commit their offsets. */
    commit: z.enum(labCommits),
  })
  .refine(({ protocol, assignor }) => (labAssignors[protocol] as readonly string[]).includes(assignor), {
    message: 'The protocol does not know this assignor.',
    path: ['assignor'],
  })

export const consumerLabAction = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('add') }),
  z.object({
    /** `stop` closes the consumer properly. `kill` cuts its connections without notice. `start` starts it again. */
    kind: z.enum(['pause', 'resume', 'slow', 'fast', 'stop', 'kill', 'start']),
    member: z.int().min(1).max(labMembersMax),
  }),
])

/** The records that the producer lab sends, and the properties of its producer. */
const producerLabSettings = z.object({
  recordsPerSecond: z.number().min(1).max(20_000),
  /** The size of a value as JSON. */
  recordBytes: z.number().int().min(50).max(100_000),
  keys: z.enum(['none', 'many', 'one']),
  batchSize: z.number().int().min(0).max(1_000_000),
  lingerMs: z.number().int().min(0).max(5_000),
  compression: z.enum(['none', 'gzip', 'snappy', 'lz4', 'zstd']),
  acks: z.enum(['0', '1', 'all']),
  inFlightMax: z.number().int().min(1).max(5),
  /** Only used if `acks` is `all`. */
  isIdempotent: z.boolean(),
  partitioner: z.enum(['byKey', 'roundRobin']),
  /** Delays every broker response, to simulate network latency. */
  answerDelayMs: z.number().int().min(0).max(2_000),
})

export const labsCalls = {
  /** The brokers that labs run on. They start with this call, and stop a while after the last caller has disconnected. */
  'labs.cluster': stream<PracticeClusterView>()(noInput, { writes: false }),
  /** Runs a consumer group until the stream is closed, and reports what it does about ten times a second. */
  'labs.consumer': stream<ConsumerLabItem>()(consumerLabSettings, { writes: false }),
  /** Adds a member to the running consumer lab, or controls one. */
  'labs.consumerAct': call<null>()(consumerLabAction, { writes: false }),
  /** The producer lab: a program that sends records until the stream is cancelled. */
  'labs.produce': stream<ProducerLabItem>()(producerLabSettings, { writes: false }),
  /** Applies new settings while the producer keeps running. */
  'labs.changeProducer': call<null>()(producerLabSettings, { writes: false }),
  /** Sends one more record, and reports its progress until it is acknowledged. */
  'labs.followRecord': stream<FollowedRecord>()(noInput, { writes: false }),
  'labs.experiments': call<readonly ExperimentView[]>()(noInput, { writes: false }),
  /** Runs an experiment on the practice cluster, and ends with the outcome. An earlier run of any lab is ended first. */
  'labs.runExperiment': stream<ExperimentItem>()(runExperiment, { writes: false }),
} as const
