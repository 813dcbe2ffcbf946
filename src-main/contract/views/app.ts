// The data that the main process sends to the UI about the app itself: preferences, notices, local schemas and saved connections.
import type { Difference } from './changes.ts'
import type { TunnelSuggestion, TunnelSecretName, TunnelOptions } from './tunnels.ts'

export interface AppInfo {
  readonly name: string
  readonly version: string
  /** Whether the UI is running in the desktop app or in a browser. */
  readonly door: 'desktop' | 'browser'
  readonly platform: string
  /** For example `Node 24.3 · Electron 45.4.1`. */
  readonly runtime: string
  readonly dataDirectory: string | null
  /** False if the app was started without its built-in local cluster, only to work with a remote one. */
  readonly hasLocalCluster: boolean
  /** The connection to show first. */
  readonly firstConnection: string | null
  readonly startedAtMs: number
}

/** A notice for the user, shown briefly and kept in the event list. */
export interface Notice {
  readonly id: number
  readonly atMs: number
  readonly level: 'info' | 'warning' | 'error'
  /** Short: `Broker 2 stopped`. */
  readonly title: string
  readonly detail: string
  readonly connection: string | null
  /** Set if a finding (a diagnosed problem) shows whether the notice still applies: the finding's id, and the client that it is about. */
  readonly cause?: { readonly finding: string; readonly clientId?: string }
  /** Set for a state that may end unannounced, such as a broker that is retrying. Its toast then does not stay. */
  readonly isPassing?: true
}

export interface Preferences {
  readonly theme: 'system' | 'light' | 'dark'
  readonly density: 'compact' | 'comfortable'
  /** IANA name, `UTC`, or `system`. */
  readonly timeZone: string
  /** Saved UI state: tabs, column layouts, favourites. One string per key, limited to 256 KiB as JSON. */
  readonly window: Readonly<Record<string, string>>
  readonly schemaFolder: string | null
  /** The port of the desktop app's schema registry, used from the next start on. Null means 8081, or the next free port. */
  readonly registryPort?: number | 'off' | null | undefined
}

/** An attempt, successful or not, to change a cluster. */
export interface AuditEntry {
  readonly id: number
  readonly atMs: number
  readonly connection: string
  readonly connectionName: string
  /** The name of the operation or the kind of change, such as `topics.delete`. For a single request, its Kafka API or HTTP method. */
  readonly call: string
  /** What was changed: `topic orders`, `group billing (3 partitions)`. */
  readonly target: string
  readonly outcome: 'done' | 'failed' | 'cancelled'
  /** The error message, if it failed. */
  readonly message: string | null
  readonly kafkaError: string | null
  readonly tookMs: number
  /** Only for a planned change that was written. The outcome `failed` then means that its result could not be confirmed. */
  readonly change?: AuditedChange | undefined
}

export interface AuditedChange {
  readonly title: string
  /** The first of the `differenceCount` differences, with long values shortened. */
  readonly differences: readonly Difference[]
  readonly differenceCount: number
  /** The id for `changes.readUndo`, or why the change cannot be undone. */
  readonly undo: { readonly id: string } | { readonly reason: string } | { readonly how: string }
}

/** The content of the schema folder, sent after every change. */
export interface SchemaFolderView {
  /** Null if none is set. */
  readonly folder: string | null
  readonly schemas: readonly LocalSchema[]
  /** Files with errors, and the folder itself if it cannot be read. */
  readonly problems: readonly { readonly file: string; readonly message: string }[]
  readonly asOfMs: number
}

/** A JavaScript file that the user has added as a decoder. */
export interface CustomDecoderFile {
  /** Chosen with `custom:NAME`. */
  readonly name: string
  readonly path: string
}

/** A schema in the user's schema folder, with which records can be decoded without a registry. */
export interface LocalSchema {
  /** Used as a decoder with `schema:NAME`. */
  readonly name: string
  readonly type: 'AVRO' | 'PROTOBUF' | 'JSON'
  /** The path relative to the folder. */
  readonly file: string
  /**
   * Topics with this name use the schema automatically for values (`NAME`, `NAME-value`) or keys (`NAME-key`). Case and word
   * separators are ignored. Null if the schema is only used when chosen.
   */
  readonly topic: string | null
  readonly part: 'key' | 'value' | null
}

export interface ConnectionView {
  /** `local`, or a random id. Other calls pass it as `connection`. */
  readonly id: string
  readonly name: string
  /**
   * `local`: the built-in cluster. `foreign`: a remote cluster. `directory`: the files of a stopped broker, always read-only.
   * `practice`: the cluster of an open lab, also read-only.
   */
  readonly kind: 'local' | 'foreign' | 'directory' | 'practice'
  readonly bootstrap: readonly string[]
  /** Connections to remote clusters start out read-only. Calls that would change the cluster then fail with READ_ONLY. */
  readonly readOnly: boolean
  /** If true, a remote cluster is also polled while nobody is using it, so that its lag history has no gaps. */
  readonly backgroundLagHistory?: boolean | undefined
  /** The colour that marks the connection in the UI, as the name of a design token. */
  readonly colour: string | null
  readonly security: ConnectionSecurity | null
  readonly registry: RegistrySettings | null
  /** The REST endpoint of the Kafka Connect cluster. It has the same connection and authentication settings as a registry. */
  readonly connect?: RegistrySettings | null | undefined
  /** Missing if the connection fetches no schemas from AWS Glue. */
  readonly glue?: GlueSettings | null | undefined
  /** The tunnel to the cluster, such as SSH. Missing or null if this computer reaches the cluster directly. */
  readonly route?: TunnelOptions | null | undefined
  /** The path of the Kafka client's configuration that supplies the login of the brokers and the registry, instead of saved secrets. */
  readonly clientFile?: string | null | undefined
  /** Missing unless the cluster's secrets are still encrypted. `waiting`: the keychain has been asked, and may be prompting the user. */
  readonly keychain?: 'locked' | 'waiting'
  /** Which secrets are stored, and where, but never the secrets themselves. */
  readonly secretsKept: {
    readonly password: boolean
    readonly key: boolean
    readonly registryPassword: boolean
    readonly registryToken?: boolean
    readonly registryClientSecret?: boolean
    readonly registryKey?: boolean
    readonly registryProxyPassword?: boolean
    readonly connectPassword?: boolean
    readonly connectToken?: boolean
    readonly connectKey?: boolean
    readonly connectProxyPassword?: boolean
    readonly oauthSecret?: boolean
    /** For temporary AWS keys. */
    readonly sessionToken?: boolean
    readonly route?: readonly TunnelSecretName[]
    /** Set if the list above may lack secrets, because an earlier release saved them and the keychain has not been asked since. */
    readonly isIncomplete?: true
    /** `session`: no keychain is available, so the secrets are lost when the app exits. */
    readonly where: 'keychain' | 'session'
  }
}

export interface ConnectionSecurity {
  readonly protocol: 'plaintext' | 'tls' | 'sasl-plaintext' | 'sasl-tls'
  readonly mechanism: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'OAUTHBEARER' | 'AWS_MSK_IAM' | 'GSSAPI' | null
  readonly username: string | null
  readonly caPem: string | null
  readonly certificatePem: string | null
  readonly serverName: string | null
  /** Whether the broker's TLS certificate is verified. */
  readonly verify: boolean
  /** False accepts a trusted certificate with any name. */
  readonly verifyName?: boolean | undefined
  readonly oauth?: OauthSettings | null | undefined
  readonly aws?: AwsSettings | null | undefined
  readonly kerberos?: KerberosSettings | null | undefined
}

export interface OauthSettings {
  readonly tokenUrl: string | null
  readonly scope: string | null
  readonly extensions: Readonly<Record<string, string>>
  readonly caPem: string | null
  /** A command that prints a token. */
  readonly command: string | null
  /** Without a method, tokens come from `command`, or from `tokenUrl` in exchange for a client secret. */
  readonly method?: OauthMethod | undefined
  readonly audience?: string | undefined
  /** A file with the token, the assertion or its private key, instead of the secret `oauthSecret`. */
  readonly file?: string | undefined
  /** For the password grant. */
  readonly user?: string | undefined
  readonly assertion?: AssertionSettings | undefined
  /** URL-encodes the client id and secret in the Authorization header. */
  readonly urlencodesHeader?: boolean | undefined
}

/** The local files from which these settings take a token, or the key and claims to sign one. The user has to allow each of them. */
export const listTokenFiles = (oauth: OauthSettings | null | undefined): readonly string[] =>
  [oauth?.tokenUrl?.startsWith('file:') ? oauth.tokenUrl : null, oauth?.file, oauth?.assertion?.templateFile].filter(
    name => typeof name === 'string',
  )

export const oauthMethods = [
  'client-assertion',
  'jwt-bearer',
  'refresh-token',
  'password',
  'access-token',
  'managed-identity',
  'az',
  'gcloud',
] as const
export type OauthMethod = (typeof oauthMethods)[number]

/** How to create the JWT for a client assertion (KIP-1258) or the jwt-bearer grant (KIP-1139). */
export interface AssertionSettings {
  readonly algorithm: 'RS256' | 'ES256'
  readonly issuer: string | null
  readonly subject: string | null
  readonly audience: string | null
  readonly lifetimeSeconds: number
  readonly notBeforeSeconds: number
  /** Whether the JWT gets a random `jti` claim. */
  readonly includesId: boolean
  /** A JSON file with further fields for the `header` and the `payload`. */
  readonly templateFile: string | null
}

export const defaultAssertionSettings: AssertionSettings = {
  algorithm: 'RS256',
  issuer: null,
  subject: null,
  audience: null,
  lifetimeSeconds: 300,
  notBeforeSeconds: 60,
  includesId: false,
  templateFile: null,
}

export interface AwsSettings {
  readonly credentials: 'keys' | 'environment' | 'profile' | 'default'
  readonly profile: string | null
  readonly region: string | null
}

export interface KerberosSettings {
  readonly serviceName: string
  readonly principal: string | null
  readonly keytab: string | null
  readonly ticketCache: string | null
  readonly configFile: string | null
  /** Uses the keytab only if the ticket cache has no valid ticket. */
  readonly prefersTicketCache?: boolean | undefined
  /** If the KDC does not know a host, uses its canonical name in the service principal. */
  readonly resolvesAliases?: boolean | undefined
}

export const defaultKerberosSettings: KerberosSettings = {
  serviceName: 'kafka',
  principal: null,
  keytab: null,
  ticketCache: null,
  configFile: null,
}

export interface GlueSettings {
  readonly region: string
  /** `brokers`: reuse the connection's AWS_MSK_IAM credentials. */
  readonly credentials: 'profile' | 'environment' | 'brokers' | 'default'
  readonly profile: string | null
  readonly endpoint: string | null
}

export interface RegistrySettings {
  /** One or several addresses, separated by commas. */
  readonly url: string
  readonly username: string | null
  /** Only for a schema registry: requests tokens with these client credentials and the secret `registryClientSecret`. */
  readonly oauth?: { readonly tokenUrl: string; readonly clientId: string; readonly scope: string | null } | undefined
  /** Sent with a token to Confluent Cloud. */
  readonly logicalCluster?: string | undefined
  readonly identityPool?: string | undefined
  readonly caPem?: string | null | undefined
  readonly certificatePem?: string | null | undefined
  readonly verify?: boolean | undefined
  readonly proxy?: { readonly url: string; readonly username: string | null } | null | undefined
}

/** One step of a connection test, in order. The first `failed` step is the cause. */
export interface ConnectionTestStep {
  readonly step:
    | 'tunnel'
    | 'dns'
    | 'tcp'
    | 'tls'
    | 'sasl'
    | 'api-versions'
    | 'metadata'
    | 'advertised'
    | 'registry'
    | 'connect'
    | 'glue'
  readonly state: 'ok' | 'failed' | 'skipped'
  readonly detail: string
  readonly durationMs: number
  /** A change to the tunnel settings that would fix this step. */
  readonly offer?: TunnelSuggestion
  /** Set if the step has failed because the broker requires TLS or SASL. `mechanisms` are those that it offers. */
  readonly required?: { readonly protocol: ConnectionSecurity['protocol']; readonly mechanisms: readonly string[] }
}
