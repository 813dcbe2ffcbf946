// The settings of a connection's schema registry, and the calls with which the UI reads and changes its schemas.
// `call<Result>()(input, …)` declares a request. A *draft* is a schema that the user is editing, and an *outline* lists a schema's fields.
import { z } from 'zod'
import type {
  OutlinedVersion,
  RecordsFit,
  RegisteredVersion,
  SchemaOutline,
  SchemaReferrer,
  SchemaUses,
  SchemaVerdict,
  SchemaVersion,
  SubjectResult,
  SubjectDetail,
  SubjectList,
} from '../views/registry.ts'
import { backgroundReadFlag, call, onConnection, topicName } from './common.ts'
import { pem } from './authentication.ts'

const confluentCloudId = z.string().regex(/^[!-~]{1,1000}$/, 'must be an id such as lsrc-1 or pool-2, without spaces')

/** A schema registry with the API of Confluent or Apicurio. Its passwords and tokens are stored separately. */
export const registry = z.object({
  /** One or several addresses, separated by commas. If one does not respond, the next one is used. */
  url: z
    .string()
    .max(2_000)
    .regex(/^https?:\/\/[^\s/?#@]+(\/[^\s?#]*)?$/, 'must look like http://host:port/path, without user name or query'),
  /** The user for basic authentication. If it is null, a stored token is used, if there is one. */
  username: z.string().min(1).max(1_000).nullable().default(null),
  /** Requests tokens with client credentials. Takes precedence over a user and a stored token. */
  oauth: z
    .object({
      tokenUrl: z
        .string()
        .max(2_000)
        .regex(/^https?:\/\/[^\s#]+$/, 'must look like https://host/path'),
      clientId: z.string().min(1).max(1_000),
      scope: z.string().min(1).max(2_000).nullable().default(null),
    })
    .optional(),
  /** Sent with a token to Confluent Cloud: the ids of the registry and of an identity pool. */
  logicalCluster: confluentCloudId.optional(),
  identityPool: confluentCloudId.optional(),
  /** Trusted certificate authorities, in addition to the system's. */
  caPem: pem.nullable().optional(),
  /** The client certificate, for mutual TLS. */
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

/** The schema registry of AWS Glue. */
export const glueSettings = z.object({
  region: z.string().regex(/^[a-z0-9-]{1,50}$/, 'must look like eu-west-1'),
  /** Where the AWS keys come from. `brokers` reuses those with which the connection authenticates to its brokers by AWS_MSK_IAM. */
  credentials: z.enum(['profile', 'environment', 'brokers', 'default']).default('profile'),
  /** A profile in `~/.aws`. Null means AWS_PROFILE, or `default`. */
  profile: z.string().min(1).max(200).nullable().default(null),
  /** Null means Amazon's public endpoint in the region. */
  endpoint: z
    .string()
    .max(2_000)
    .regex(/^https?:\/\/[^\s/?#@,]+\/?$/, 'must look like https://host, without user name or path')
    .nullable()
    .default(null),
})

/** The port of the local cluster's schema registry. */
export const registryPort = z.union([z.literal('off'), z.number().int().min(1).max(65_535)])

const subject = z.string().min(1).max(10_000)
const version = z.number().int().min(1).max(2_147_483_647)

const listSubjects = onConnection.extend({ withDeleted: z.boolean().default(false) })
const subjectInfo = onConnection.extend({ subjects: z.array(subject).min(1).max(50) })
const onSubject = onConnection.extend({ subject })
const onVersion = onSubject.extend({ version })

/** Confluent’s API defines no size limit, so this one is higher than that of any registry. */
const schemaText = z.string().min(1).max(2_000_000)
const schemaWithType = { type: z.enum(['AVRO', 'JSON', 'PROTOBUF']), schema: schemaText }
const draftForSubject = onSubject.extend({
  ...schemaWithType,
  references: z
    .array(z.object({ name: z.string().max(10_000), subject, version }))
    .max(1_000)
    .default([]),
})

const onVersions = onSubject.extend({ versions: z.array(version).min(1).max(10) })
const outlineSchema = onConnection.extend({
  ...schemaWithType,
  /** If true, the text is pretty-printed first, and the outline refers to that text. */
  isFormatted: z.boolean().default(false),
})
const addField = onConnection.extend({
  ...schemaWithType,
  field: z.object({
    name: z.string().regex(/^[A-Za-z_]\w{0,199}$/, 'must be letters, digits and underscores, and not begin with a digit'),
    type: z.enum(['text', 'integer', 'number', 'boolean']),
  }),
})
const registerSchema = draftForSubject.extend({ isNormalized: z.boolean().default(false) })
const judgeSchema = registerSchema.extend({
  /** The referenced schemas that the registry lacks, in dependency order. With any, our own rules decide instead of the registry. */
  unregistered: z
    .array(z.object({ name: z.string().max(10_000), schema: schemaText }))
    .max(1_000)
    .default([]),
  /** Where our own parser decides, it applies the rules for new schemas. */
  isStrict: z.boolean().default(false),
})
const fitRecords = draftForSubject.extend({
  topic: topicName,
  /** Null checks the keys and values that were written with a schema of the subject. */
  part: z.enum(['key', 'value']).nullable().default(null),
  count: z.number().int().min(1).max(10_000).default(100),
})
const findUses = onSubject.extend({
  /** Null means any version. */
  version: version.nullable().default(null),
  topics: z.array(topicName).max(200),
  inBackground: backgroundReadFlag,
})
/**
 * Sets the compatibility level of a subject, or of the whole registry if `subject` is null. A null `level` resets a subject to the level
 * of the registry, and the registry to its default.
 */
const setLevel = z.object({
  kind: z.literal('registry.setLevel'),
  subject: subject.nullable(),
  level: z
    .string()
    .regex(/^[A-Z_]{1,50}$/, 'must be a level such as BACKWARD')
    .nullable(),
})
const deleteSchemas = z.object({
  kind: z.literal('registry.delete'),
  subject,
  /** Null means the whole subject. */
  version: version.nullable(),
  /** True deletes permanently. The schema can then no longer be read by its id. */
  isPermanent: z.boolean(),
})

export const registryChanges = [setLevel, deleteSchemas] as const

export const registryCalls = {
  /** The subjects of the connection's schema registry, sorted; null if it has none. */
  'registry.subjects': call<readonly string[] | null>()(onConnection, { writes: false }),
  /** All subjects by name. Null if the connection has no registry. */
  'registry.list': call<SubjectList | null>()(listSubjects, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  /** The details that the list of subjects lacks, for the subjects that are on screen. */
  'registry.facts': call<readonly SubjectResult[]>()(subjectInfo, { writes: false }),
  /** The full names of the messages that the newest schema of a subject defines. Empty for schemas other than Protobuf. */
  'registry.messages': call<readonly string[]>()(onSubject.extend({ version: version.optional() }), { writes: false }),
  'registry.subject': call<SubjectDetail>()(onSubject, { writes: false, transports: ['ui', 'cli'] }),
  'registry.version': call<SchemaVersion>()(onVersion, { writes: false, transports: ['ui', 'cli'] }),
  /** The newest version as the registry sends it, with any metadata and rules. Null if the connection has no registry. */
  'registry.latest': call<Readonly<Record<string, unknown>> | null>()(onSubject, { writes: false, transports: ['mcp'] }),
  'registry.outlines': call<readonly OutlinedVersion[]>()(onVersions, { writes: false }),
  /** The fields of a draft. */
  'registry.outline': call<SchemaOutline>()(outlineSchema, { writes: false }),
  /** The text of a draft with one more optional field. Registers nothing. */
  'registry.addField': call<string>()(addField, { writes: false }),
  /** Schemas that refer to a version. After the first 100, only their ids are known. */
  'registry.referrers': call<readonly SchemaReferrer[]>()(onVersion, { writes: false }),
  /** Whether a schema could be registered now, and if not, why. */
  'registry.judge': call<SchemaVerdict>()(judgeSchema, { writes: false, transports: ['ui', 'cli'] }),
  /** Whether the newest records of a topic can be read with a schema. */
  'registry.fit': call<RecordsFit>()(fitRecords, { writes: false }),
  /** Which topics have recent records with a schema of a subject. */
  'registry.uses': call<SchemaUses>()(findUses, { writes: false }),
  'registry.register': call<RegisteredVersion>()(registerSchema, { writes: true, transports: ['ui', 'cli'] }),
} as const
