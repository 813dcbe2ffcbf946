import { join } from 'node:path'
import { z } from 'zod'

/** Tells commands where the program that runs a cluster answers. Only the owner of the data directory can read it. */
export const runningFileOf = (dataDirectory: string): string => join(dataDirectory, 'running.json')

export const runningFile = z.object({
  /** On the loopback address. */
  port: z.number().int().min(1).max(65_535),
  /** Questions without it get no answer. New with each start. */
  token: z.string(),
  /** Answers without it are not believed: after a crash the file stays, and any program may take the port. */
  proof: z.string(),
  /** The ports that Kafka clients connect to. */
  brokerPorts: z.array(z.number()),
  /** Tests in other languages read it here. Missing in older releases. */
  faultsUrl: z.string().optional(),
})
export type RunningFile = z.output<typeof runningFile>

/** A command sends one line of JSON with `token` and `question`, and gets one with `proof`, and `answer` or `error`. */
export const runningQuestion = z.discriminatedUnion('name', [
  z.object({ name: z.literal('ping') }),
  z.object({ name: z.literal('findings'), scope: z.enum(['all', 'recent']) }),
  z.object({ name: z.literal('group'), group: z.string() }),
  z.object({ name: z.literal('topics') }),
  /** Places a bundle, and is undone if the command goes away before the answer. */
  z.object({ name: z.literal('place'), path: z.string(), names: z.record(z.string(), z.string()) }),
  z.object({
    name: z.literal('faults'),
    action: z.enum(['add', 'list', 'remove', 'clear']),
    fault: z.unknown().default(null),
    id: z.number().default(0),
  }),
  z.object({
    name: z.literal('snapshots'),
    action: z.enum(['list', 'save', 'restore', 'remove']),
    snapshot: z.string(),
    replaces: z.boolean(),
  }),
])
export type RunningQuestion = z.output<typeof runningQuestion>
export type AskedQuestion = z.input<typeof runningQuestion>
