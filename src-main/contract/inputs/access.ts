import { z } from 'zod'
import { onConnection } from './common.ts'

const userName = z.string().min(1).max(1_000)

const principal = z
  .string()
  .max(1_100)
  .regex(/^[^:]+:./, 'has to be like User:app')

const rule = z.object({
  /** `User:*` is everybody. */
  principal,
  host: z.string().min(1).max(253).default('*'),
  permission: z.enum(['ALLOW', 'DENY']).default('ALLOW'),
  operation: z.string().min(1).max(50),
  resourceType: z.string().min(1).max(50),
  resource: z.string().min(1).max(10_000),
  pattern: z.enum(['LITERAL', 'PREFIXED']).default('LITERAL'),
})

export const changeRules = onConnection.extend({
  add: z.array(rule).max(1_000).default([]),
  remove: z.array(rule).max(1_000).default([]),
})

export const setPassword = onConnection.extend({ user: userName, password: z.string().min(1).max(10_000) })

export const onUser = onConnection.extend({ user: userName })

export const setQuota = onConnection.extend({
  /** A user, a client id, both, or an address. The name null stands for all that have no quota of their own. */
  entity: z
    .array(z.object({ type: z.enum(['user', 'client-id', 'ip']), name: userName.nullable() }))
    .min(1)
    .max(2),
  /** By Kafka's names, such as `producer_byte_rate`. Null removes a limit. */
  limits: z.record(z.string().min(1).max(100), z.number().positive().nullable()),
})

/** Null leaves it to the brokers. */
const periodMs = z.number().int().positive().nullable().default(null)

export const createToken = onConnection.extend({
  /** Null is the user of the connection. */
  owner: principal.nullable().default(null),
  renewers: z.array(principal).max(100).default([]),
  lifeMs: periodMs,
})

export const onToken = onConnection.extend({ tokenId: z.string().min(1).max(1_000) })

export const renewToken = onToken.extend({ periodMs })

export const closePlain = z.object({ isClosed: z.boolean() })

const permission = rule.pick({ principal: true, operation: true, resourceType: true, resource: true })

export const rehearse = z.object({
  /** Null ends the rehearsal. */
  mishap: z
    .discriminatedUnion('kind', [
      z.object({ kind: z.enum(['expired-certificate', 'wrong-host-name']) }),
      z.object({ kind: z.literal('changed-password'), user: userName }),
      z.object({ kind: z.literal('removed-permission'), permission }),
    ])
    .nullable(),
})
