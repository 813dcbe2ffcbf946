import { z } from 'zod'
import { noteCharsMax } from '../limits.ts'
import { brokerId, connection, onTopic, throttle } from './common.ts'
import { connectCluster } from './connect.ts'
import { registry, registryPort } from './registry.ts'
import { aws, mechanism, oauth, pem } from './sign-in.ts'

export const preferencesPatch = z.object({
  theme: z.enum(['system', 'light', 'dark']).optional(),
  density: z.enum(['compact', 'comfortable']).optional(),
  timeZone: z.string().min(1).max(64).optional(),
  /** Merged by key; null removes one. */
  window: z.record(z.string().min(1).max(200), z.string().max(65_536).nullable()).optional(),
  /** The absolute path of a folder with .avsc, .avpr, .proto and .json files, which is then watched; null for none. */
  schemaFolder: z.string().min(1).max(4_096).nullable().optional(),
  /** Null means 8081, or the next free port. */
  registryPort: registryPort.nullable().optional(),
})

const hostAndPort = z
  .string()
  .max(300)
  .regex(/^(\[[0-9A-Fa-f:.]+\]|[^\s:,/]+):\d{1,5}$/, 'must look like host:port')

/** How to connect to the brokers. Secrets are in `secrets`. */
export const security = z.object({
  protocol: z.enum(['plaintext', 'tls', 'sasl-plaintext', 'sasl-tls']),
  mechanism: mechanism.nullable().default(null),
  /** For OAUTHBEARER this is the client id, for AWS_MSK_IAM the access key. */
  username: z.string().min(1).max(1_000).nullable().default(null),
  /** Trusted certificate authorities, instead of the system's. */
  caPem: pem.nullable().default(null),
  certificatePem: pem.nullable().default(null),
  /**
   * The host name that the certificates must have, if it differs from the actual hosts. SNI still uses the name of each broker.
   */
  serverName: z.string().min(1).max(253).nullable().default(null),
  /** False accepts any certificate. Only for tests, which the window points out. */
  verify: z.boolean().default(true),
  /** False accepts a trusted certificate with any name. Default: true. */
  verifyName: z.boolean().optional(),
  oauth: oauth.nullable().optional(),
  aws: aws.nullable().optional(),
})

/** Encrypted with the system's keychain. Without one, kept in memory until the app ends. The window can never read them. */
const secrets = z.object({
  password: z.string().max(10_000).nullable().optional(),
  keyPem: pem.nullable().optional(),
  /** Decrypts `keyPem`, which is stored without it. */
  keyPassword: z.string().max(10_000).nullable().optional(),
  /** For temporary AWS keys. */
  sessionToken: z.string().max(10_000).nullable().optional(),
  registryPassword: z.string().max(10_000).nullable().optional(),
  registryToken: z.string().max(20_000).nullable().optional(),
  registryKeyPem: pem.nullable().optional(),
  registryProxyPassword: z.string().max(10_000).nullable().optional(),
  connectPassword: z.string().max(10_000).nullable().optional(),
  connectToken: z.string().max(20_000).nullable().optional(),
  connectKeyPem: pem.nullable().optional(),
  connectProxyPassword: z.string().max(10_000).nullable().optional(),
})

export const addConnection = z.object({
  name: z.string().min(1).max(100),
  bootstrap: z.array(hostAndPort).min(1).max(100),
  readOnly: z.boolean().default(true),
  colour: z.string().max(32).nullable().default(null),
  security: security.nullable().default(null),
  secrets: secrets.nullable().default(null),
  registry: registry.nullable().default(null),
  connect: connectCluster.nullable().optional(),
  /** If false, the connection is dropped when the app ends. */
  isKept: z.boolean().default(true),
})

export const updateConnection = z.object({
  connection,
  name: z.string().min(1).max(100).optional(),
  readOnly: z.boolean().optional(),
  colour: z.string().max(32).nullable().optional(),
  bootstrap: z.array(hostAndPort).min(1).max(100).optional(),
  security: security.nullable().optional(),
  /** Replaces the given secrets. Null deletes one. */
  secrets: secrets.nullable().optional(),
  registry: registry.nullable().optional(),
  connect: connectCluster.nullable().optional(),
})

export const testConnection = z.object({
  bootstrap: z.array(hostAndPort).min(1).max(100),
  security: security.nullable().default(null),
  secrets: secrets.nullable().default(null),
  /** Missing secrets are taken from this connection. */
  connection: connection.nullable().default(null),
  /** If given, these are tested as the last steps. */
  registry: registry.nullable().optional(),
  connect: connectCluster.nullable().optional(),
})

export const watchHealth = z.object({
  connections: z.array(connection).max(1_000),
})

/** Changes only what is given. An empty note deletes it. */
export const setMarks = onTopic.extend({ isFavourite: z.boolean().optional(), note: z.string().max(noteCharsMax).optional() })

export const readSettings = z.object({
  text: z.string().max(200_000),
  /** One of the `clusters` that an earlier answer named. */
  cluster: z.string().max(10_000).optional(),
})

export const readKeyStore = z.object({
  /** In base64. */
  content: z.string().max(6_000_000),
  /** Passwords to try. */
  passwords: z.array(z.string().max(10_000)).max(10).default([]),
})

export const audit = z.object({
  /** Null means all other clusters. */
  connection: connection.nullable().default(null),
})

export const onBroker = z.object({ brokerId })

export const addBroker = z.object({
  /** Null chooses the smallest free id. */
  brokerId: brokerId.min(1).nullable().default(null),
})

export const secureLocal = z.object({
  /** Names and addresses by which clients reach the brokers, besides localhost. */
  names: z.array(z.string().min(1).max(253)).max(50).default([]),
})

export const clientSettings = z.object({
  user: z.enum(['application', 'administrator']).default('application'),
  /** `java` and `librdkafka` are files of properties; the others are examples in that language, as `cluster.snippets` has them. */
  client: z.enum(['java', 'librdkafka', 'kcat', 'spring', 'kafkajs', 'python', 'go', 'dotnet']),
})

export const learnPermissions = z.object({
  /** Such as `User:app`. */
  principals: z.array(z.string().min(1).max(1_000)).max(100),
})

const propertyName = z.string().min(1).max(200)
export const setLocalProperties = z.object({
  set: z.record(propertyName, z.string().max(10_000)).default({}),
  /** Properties that are removed from the settings. */
  reset: z.array(propertyName).max(500).default([]),
})

/** `confirm` is the path of the data directory, as the window shows it. */
export const resetLocal = z.object({ confirm: z.string().max(4_096) })

export const retireBroker = z.object({
  brokerId,
  /** The limit for copying, in bytes per second and broker; null for no limit. */
  throttleBytesPerSecond: throttle.nullable().default(null),
})

export const shopRate = z.object({ ordersPerSecond: z.number().min(0.1).max(5_000) })
