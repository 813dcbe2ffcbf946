// Combines the security settings of a saved connection with its secrets into the SASL settings of the Kafka client. If a required secret is
// missing, this throws SASL_AUTHENTICATION_FAILED with a message that says what to enter.
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import {
  type ConnectionSecurity,
  defaultKerberosSettings,
  type OauthMethod,
  type OauthSettings,
} from '../../contract/views/app.ts'
import type { SaslSettings } from './credentials.ts'
import type { OauthCredentials } from './token-endpoint.ts'

/** Each secret is null if none is stored. */
interface SaslSecrets {
  /** Belongs to `security.username`. The pair is a user and a password, an AWS access key and its secret, or an OAuth client's login. */
  readonly password: string | null
  /** For temporary AWS credentials. */
  readonly sessionToken: string | null
  /** The token, key or password that some OAuth methods need in addition to the client's login. */
  readonly oauthSecret: string | null
}

export function combineSaslSettings(security: ConnectionSecurity, secrets: SaslSecrets): SaslSettings {
  const mechanism = security.mechanism ?? 'PLAIN'
  if (mechanism === 'GSSAPI') return { ...(security.kerberos ?? defaultKerberosSettings), mechanism }
  if (mechanism === 'OAUTHBEARER') return toOauthCredentials(security, secrets)
  if (mechanism === 'AWS_MSK_IAM') return toAwsSettings(security, secrets)
  const { username } = security
  const { password } = secrets
  if (username === null || password === null) throw new MissingSecretError('a user and a password')
  return { mechanism, username, password }
}

function toAwsSettings({ username, aws }: ConnectionSecurity, { password, sessionToken }: SaslSecrets): SaslSettings {
  const mechanism = 'AWS_MSK_IAM'
  const settings = aws ?? { credentials: 'profile', profile: null, region: null }
  if (settings.credentials !== 'keys')
    return { ...settings, mechanism, accessKeyId: null, secretAccessKey: null, sessionToken: null }
  if (username === null || password === null) throw new MissingSecretError('an access key and its secret')
  return { ...settings, mechanism, accessKeyId: username, secretAccessKey: password, sessionToken }
}

const defaultOauthSettings = { tokenUrl: null, scope: null, extensions: {}, caPem: null, command: null } as const

/** What `oauthSecret` holds for each method that needs it, worded for an error message. */
const requiredSecretByMethod: Readonly<Partial<Record<OauthMethod, string>>> = {
  'client-assertion': 'a private key or an assertion',
  'jwt-bearer': 'a private key or an assertion',
  'refresh-token': 'a refresh token',
  password: 'the password of the OAuth user',
  'access-token': 'an access token',
}

function toOauthCredentials({ protocol, username, oauth }: ConnectionSecurity, secrets: SaslSecrets): OauthCredentials {
  const settings: OauthSettings = oauth ?? defaultOauthSettings
  const { method, tokenUrl, file } = settings
  const { password, oauthSecret } = secrets
  // The default method is the client credentials grant. It needs no login if `tokenUrl` is absent or names a file.
  const usesClientCredentials = method === undefined && tokenUrl?.startsWith('http')
  if (usesClientCredentials && (username === null || password === null))
    throw new MissingSecretError('a client id and a client secret for the token endpoint')
  const usesCloudAccount = method === 'az' || method === 'gcloud' || method === 'managed-identity'
  if (usesCloudAccount && protocol !== 'sasl-tls')
    throw createSaslError('the token of a cloud account is only sent over TLS: use SASL_SSL')
  const requiredSecret = method === undefined ? undefined : requiredSecretByMethod[method]
  // The secret may also come from a file.
  if (requiredSecret !== undefined && file === undefined && oauthSecret === null)
    throw new MissingSecretError(requiredSecret, 'it')
  // Without a client id, no client secret is used, even if one is still stored for the connection.
  const clientSecret = username === null ? null : password
  return { ...settings, mechanism: 'OAUTHBEARER', clientId: username, clientSecret, ...(requiredSecret ? { oauthSecret } : {}) }
}

export class MissingSecretError extends KafkaClientError {
  /** For example, `a refresh token`. */
  readonly secret: string

  constructor(secret: string, pronoun: 'it' | 'them' = 'them') {
    super('SASL_AUTHENTICATION_FAILED', {}, `the connection needs ${secret}: enter ${pronoun} in its settings`)
    this.secret = secret
  }
}

const createSaslError = (detail: string): KafkaClientError => new KafkaClientError('SASL_AUTHENTICATION_FAILED', {}, detail)
