import { z } from 'zod'
import { onConnection, topicName } from './common.ts'
import { pem } from './sign-in.ts'

const cloudId = z.string().regex(/^[!-~]{1,1000}$/, 'must be an id such as lsrc-1 or pool-2, without spaces')

/** A schema registry with the API of Confluent or Apicurio. Secrets are in `secrets`. */
export const registry = z.object({
  /** One or several addresses, separated by commas. If one does not respond, the next one is used. */
  url: z
    .string()
    .max(2_000)
    .regex(/^https?:\/\/[^\s/?#@]+(\/[^\s?#]*)?$/, 'must look like http://host:port/path, without user name or query'),
  /** Null authenticates with a token, if one is stored. */
  username: z.string().min(1).max(1_000).nullable().default(null),
  /** Sent with a token to Confluent Cloud: the ids of the registry and of an identity pool. */
  logicalCluster: cloudId.optional(),
  identityPool: cloudId.optional(),
  /** Trusted certificate authorities, in addition to the system's. */
  caPem: pem.nullable().optional(),
  certificatePem: pem.nullable().optional(),
  /** False accepts any certificate. Default: true. */
  verify: z.boolean().optional(),
  /** Undefined or null uses the proxy from the environment variables, if any. */
  proxy: z
    .object({
      url: z
        .string()
        .max(2_000)
        .regex(/^https?:\/\/[^\s/?#@]+\/?$/, 'must look like http://host:port, without user name or path'),
      username: z.string().min(1).max(1_000).nullable().default(null),
    })
    .nullable()
    .optional(),
})

/** The port of the local cluster's schema registry. */
export const registryPort = z.union([z.literal('off'), z.number().int().min(1).max(65_535)])

const subject = z.string().min(1).max(10_000)
const version = z.number().int().min(1).max(2_147_483_647)

export const listSubjects = onConnection.extend({ withDeleted: z.boolean().default(false) })
export const subjectFacts = onConnection.extend({ subjects: z.array(subject).min(1).max(50) })
export const onSubject = onConnection.extend({ subject })
export const onVersion = onSubject.extend({ version })

/** Larger than any registry accepts, because Confluent’s API defines no limit. */
const schemaText = z.string().min(1).max(2_000_000)
const typedText = { type: z.enum(['AVRO', 'JSON', 'PROTOBUF']), schema: schemaText }
const given = onSubject.extend({
  ...typedText,
  references: z
    .array(z.object({ name: z.string().max(10_000), subject, version }))
    .max(1_000)
    .default([]),
})

export const onVersions = onSubject.extend({ versions: z.array(version).min(1).max(10) })
export const outlineSchema = onConnection.extend({
  ...typedText,
  /** True formats the text for reading first. */
  isFormatted: z.boolean().default(false),
})
export const addField = onConnection.extend({
  ...typedText,
  field: z.object({
    name: z.string().regex(/^[A-Za-z_]\w{0,199}$/, 'must be letters, digits and underscores, and not begin with a digit'),
    type: z.enum(['text', 'integer', 'number', 'boolean']),
  }),
})
export const judgeSchema = given
export const registerSchema = given
export const fitRecords = given.extend({
  topic: topicName,
  /** Null checks the keys and values that were written with a schema of the subject. */
  part: z.enum(['key', 'value']).nullable().default(null),
  count: z.number().int().min(1).max(10_000).default(100),
})
export const findUses = onSubject.extend({
  /** Null means any version. */
  version: version.nullable().default(null),
  topics: z.array(topicName).max(200),
})
/** A null level resets a subject to the level of the registry, and the registry to its default. */
export const setLevel = onConnection.extend({
  subject: subject.nullable(),
  level: z
    .string()
    .regex(/^[A-Z_]{1,50}$/, 'must be a level such as BACKWARD')
    .nullable(),
})
export const deleteSchemas = onSubject.extend({
  /** Null means the whole subject. */
  version: version.nullable(),
  /** True deletes permanently. The schema can then no longer be read by its id. */
  isPermanent: z.boolean(),
})
