import { z } from 'zod'
import type { Fault } from '../../../../broker-core/traffic/faults/fault.ts'

const text = (description: string) => z.string().describe(description)
const flag = (description: string) => z.boolean().describe(description)

/** The compiler checks that these are the fields of the brokers' type. */
const fields = {
  client: text('A `client.id`. `*` is a wildcard.'),
  group: text('Selects the requests that name this group, and the other requests of its members.'),
  topic: z.string(),
  api: text("Kafka's name, such as `Produce`."),
  broker: z.int32(),
  delay: text('Such as `200ms`. Delays responses, or sets how slow `disk`, `follower` or `registry` is.'),
  error: text('A Kafka error that `api` can return, such as `NOT_ENOUGH_REPLICAS`.'),
  applied: flag('With `error`: applies the request anyway.'),
  lose: z.enum(['request', 'response']).describe('Closes the connection before or after the request is applied.'),
  silent: flag('The connection stays open, but its requests are neither applied nor answered.'),
  duplicate: flag('Produced records are written twice.'),
  disk: z.enum(['slow', 'full']),
  cut: z.union([z.array(z.int32()), z.literal('all')]).describe('The brokers that `broker` is partitioned from.'),
  pause: flag('Pauses `broker`.'),
  kill: flag('Terminates `broker`, as a crash would.'),
  stop: flag('A controlled shutdown of `broker`.'),
  follower: z.enum(['slow']),
  coordinator: text('A group id: another broker becomes its coordinator.'),
  registry: z.union([z.int32(), z.literal('slow')]).describe('The schema registry responds with this HTTP status, or slowly.'),
  certificate: z.enum(['expired', 'wrong-host']),
  password: z.enum(['changed']).describe('The password of `user` is rejected.'),
  deny: text('An ACL operation, such as `WRITE`, that `user` is denied on `resource`.'),
  user: z.string(),
  resource: text('Such as `TOPIC:orders` or `GROUP:*`.'),
  for: text('Such as `5s`. The default is 5 minutes, the maximum one hour.'),
  count: z.int().describe('Ends the fault after this many hits.'),
} satisfies { readonly [Name in keyof Fault]-?: z.ZodType<Fault[Name]> }

export const faultFields = z.object(fields).partial()
