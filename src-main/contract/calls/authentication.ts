// The schemas that validate the SASL settings of a connection.
import { z } from 'zod'
import { oauthMethods } from '../views/app.ts'

export const pem = z
  .string()
  .max(262_144)
  .regex(/-----BEGIN [A-Z0-9 ]+-----/, 'must be PEM text')

export const mechanism = z.enum(['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER', 'AWS_MSK_IAM', 'GSSAPI'])

const claim = z.string().min(1).max(2_000)
const filePath = z.string().min(1).max(4_096)

/** How to create the signed JWT for a client assertion (KIP-1258) or the jwt-bearer grant (KIP-1139). */
const assertion = z.object({
  algorithm: z.enum(['RS256', 'ES256']).default('RS256'),
  issuer: claim.nullable().default(null),
  subject: claim.nullable().default(null),
  audience: claim.nullable().default(null),
  lifetimeSeconds: z.int().min(0).default(300),
  /** How far the `nbf` claim lies in the past. */
  notBeforeSeconds: z.int().min(0).default(60),
  /** Whether the JWT gets a random `jti` claim. */
  includesId: z.boolean().default(false),
  /** A JSON file with further fields for the JWT's header and payload. */
  templateFile: filePath.nullable().default(null),
})

/**
 * The source of OAUTHBEARER tokens: a token endpoint, which gets the user and password of the connection as client credentials,
 * a command that prints a token, or another `method`.
 */
export const oauth = z.object({
  /** A `file:` URL names a file that contains the token. */
  tokenUrl: z
    .string()
    .max(2_000)
    .regex(/^(https?|file):\/\/[^\s#]+$/, 'must look like https://host/path')
    .nullable()
    .default(null),
  scope: z.string().min(1).max(2_000).nullable().default(null),
  /** SASL extensions that are sent with the token, such as `logicalCluster`. */
  extensions: z
    .record(z.string().regex(/^[A-Za-z]+$/, 'names may only contain letters'), z.string().min(1).max(1_000))
    .refine(value => Object.keys(value).length <= 50, 'may have at most 50 entries')
    .default({}),
  /** Certificate authorities for the token endpoint, instead of the system's. */
  caPem: pem.nullable().default(null),
  /** Run in a shell whenever a new token is needed. The command is stored as plain text, so it must not contain a password. */
  command: z.string().min(1).max(10_000).nullable().default(null),
  method: z.enum(oauthMethods).optional(),
  audience: claim.optional(),
  /** A file with the token, the assertion or its private key. */
  file: filePath.optional(),
  /** The user for the password grant. */
  user: claim.optional(),
  assertion: assertion.optional(),
  /** URL-encodes the client id and secret in the Authorization header. */
  urlencodesHeader: z.boolean().optional(),
})

/** The source of the keys for AWS_MSK_IAM. The metadata service of the machine is never queried. */
export const aws = z.object({
  /**
   * `keys`: the user and password of the connection are the access key and its secret. `default`: `profile` if it exists, and otherwise
   * the default credentials chain of AWS.
   */
  credentials: z.enum(['keys', 'environment', 'profile', 'default']).default('profile'),
  /** A profile in `~/.aws`. Null means AWS_PROFILE, or `default`. */
  profile: z.string().min(1).max(200).nullable().default(null),
  /** Null reads the region from the host names of the brokers. */
  region: z
    .string()
    .regex(/^[a-z0-9-]{1,50}$/, 'must look like eu-west-1')
    .nullable()
    .default(null),
})

const localPath = z.string().min(1).max(4_096).nullable().default(null)

/** The source of the tickets for GSSAPI. All paths are on the computer that runs the app. */
export const kerberos = z.object({
  /** The first part of the brokers' principals, as in `kafka/broker.example.com`. */
  serviceName: z
    .string()
    .regex(/^[^\s/@]{1,200}$/, 'must be a name such as kafka, without a host or realm')
    .default('kafka'),
  /** Required with a keytab. With a ticket cache, null accepts the cache's principal. */
  principal: z.string().min(1).max(1_000).nullable().default(null),
  /** Null uses the ticket cache. */
  keytab: localPath,
  /** A path, or a name such as `KEYRING:persistent:1000`. Null means the default cache. */
  ticketCache: localPath,
  /** A `krb5.conf` to use instead of the system's. */
  configFile: localPath,
  /** Uses the keytab only if the ticket cache has no valid ticket. */
  prefersTicketCache: z.boolean().optional(),
  /** If the KDC does not know a host, uses its canonical name in the service principal. */
  resolvesAliases: z.boolean().optional(),
})
