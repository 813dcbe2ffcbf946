import { z } from 'zod'
import type { AccessView, QuotaView, TokenSecret, TokensView, UserVerdicts } from '../views/access.ts'
import { call, noInput, onConnection } from './common.ts'

const userName = z.string().min(1).max(1_000)

const principal = z
  .string()
  .max(1_100)
  .regex(/^[^:]+:./, 'has to be like User:app')

const acl = z.object({
  /** `User:*` matches every user. */
  principal,
  host: z.string().min(1).max(253).default('*'),
  permission: z.enum(['ALLOW', 'DENY']).default('ALLOW'),
  operation: z.string().min(1).max(50),
  resourceType: z.string().min(1).max(50),
  resource: z.string().min(1).max(10_000),
  pattern: z.enum(['LITERAL', 'PREFIXED']).default('LITERAL'),
})

/** Adds ACLs, then removes others. Adding an existing ACL or removing a missing one has no effect. */
const changeAcls = z.object({
  kind: z.literal('access.changeRules'),
  add: z.array(acl).max(1_000).default([]),
  remove: z.array(acl).max(1_000).default([]),
})

/** Other clusters may store ACLs that `acl` would reject, such as those with an empty host. */
const storedAcl = acl.extend({ principal: z.string(), host: z.string(), resource: z.string() })

const evaluate = z.object({
  acls: z.array(storedAcl),
  /** As in `access.read`. Unless it is false, `acls` must include those of all other principals. */
  isOpenWithoutAcls: z.boolean().nullable().default(false),
  principals: z.array(z.string()),
  resources: z.array(z.object({ type: z.string(), name: z.string() })),
})

/** Creates the user if there is none. The password leaves this machine only as a salted hash. */
const setPassword = z.object({ kind: z.literal('access.setPassword'), user: userName, password: z.string().min(1).max(10_000) })

const removeUser = z.object({ kind: z.literal('access.removeUser'), user: userName })

const setQuota = z.object({
  kind: z.literal('access.setQuota'),
  /** A user, a client id, both, or an IP address. A null name is the default entity. */
  entity: z
    .array(z.object({ type: z.enum(['user', 'client-id', 'ip']), name: userName.nullable() }))
    .min(1)
    .max(2),
  /** Keyed by Kafka's quota names, such as `producer_byte_rate`. Null removes a limit. */
  limits: z.record(z.string().min(1).max(100), z.number().positive().nullable()),
})

/** Null uses the brokers' default. */
const periodMs = z.number().int().positive().nullable().default(null)

const createToken = onConnection.extend({
  /** Null means the connection's user. */
  owner: principal.nullable().default(null),
  renewers: z.array(principal).max(100).default([]),
  lifeMs: periodMs,
})

const onToken = onConnection.extend({ tokenId: z.string().min(1).max(1_000) })

const renewToken = onToken.extend({ periodMs })

export const accessChanges = [changeAcls, setQuota, setPassword, removeUser] as const

export const accessCalls = {
  /** Users and ACLs. */
  'access.read': call<AccessView>()(onConnection, { writes: false }),
  /** Evaluates the ACLs for each user and resource as a broker would, without contacting a cluster. */
  'access.evaluate': call<readonly UserVerdicts[]>()(evaluate, { writes: false }),
  /** Requests that a cluster has denied are only retried after a backoff. This clears the backoff on all connections. */
  'access.forgetRefusals': call<null>()(noInput, { writes: false }),
  /** Null if the cluster does not report quotas. */
  'access.quotas': call<readonly QuotaView[] | null>()(onConnection, { writes: false }),
  /** The delegation tokens that the user of the connection may see, without their secrets. */
  'access.tokens': call<TokensView>()(onConnection, { writes: false }),
  'access.createToken': call<{ readonly tokenId: string }>()(createToken, { writes: true }),
  'access.renewToken': call<null>()(renewToken, { writes: true }),
  'access.expireToken': call<null>()(onToken, { writes: true }),
  /** Must never be logged. It counts as a write, because the secret can be used to write to the cluster. */
  'access.tokenSecret': call<TokenSecret>()(onToken, { writes: true }),
} as const
