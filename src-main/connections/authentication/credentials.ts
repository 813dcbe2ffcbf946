import type { Endpoint, TlsOptions } from '../../../broker-core/kafka/env/network.ts'
import type { PasswordCredentials, SaslCredentials } from '../../../broker-core/kafka/wire/sasl-client.ts'
import type { AwsSettings, KerberosSettings } from '../../contract/views/app.ts'
import { tokenSource } from './token-source.ts'
import type { OauthCredentials } from './token-endpoint.ts'

/** How a client authenticates. Plain data, because it is also sent to worker processes. */
export type SaslSettings = PasswordCredentials | OauthCredentials | AwsCredentials | KerberosCredentials

export interface AwsCredentials extends AwsSettings {
  readonly mechanism: 'AWS_MSK_IAM'
  readonly accessKeyId: string | null
  readonly secretAccessKey: string | null
  readonly sessionToken: string | null
}

interface KerberosCredentials extends KerberosSettings {
  readonly mechanism: 'GSSAPI'
}

export interface ClientSecurity {
  readonly tls?: TlsOptions
  readonly sasl?: SaslSettings
}

/** Converts the settings into Kafka client options. The client requests tokens when it needs them. */
export function securityOptions({ tls, sasl }: ClientSecurity): { readonly tls?: TlsOptions; readonly sasl?: SaslCredentials } {
  return { ...(tls === undefined ? {} : { tls }), ...(sasl === undefined ? {} : { sasl: toSaslCredentials(sasl) }) }
}

/** The signer is loaded when the client first authenticates. It returns the signed SASL payload for a broker's host. */
function createAwsCredentials(credentials: AwsCredentials): SaslCredentials {
  let signer: Promise<(host: string) => Promise<string>> | undefined
  return {
    mechanism: 'AWS_MSK_IAM',
    async payload({ host }) {
      signer ??= import('./aws-msk.ts').then(({ createMskSigner }) => createMskSigner(credentials))
      const sign = await signer
      return await sign(host)
    },
  }
}

/**
 * Returns a function that provides the OAuth token for a broker. The broker's host only matters for tokens from a cloud CLI: an Azure
 * token is issued for one host (its audience), and a Google token must only be sent to Google's hosts.
 */
function createTokenProvider(credentials: OauthCredentials): (endpoint: Endpoint) => Promise<string> {
  const { method } = credentials
  if (method !== 'az' && method !== 'gcloud') return tokenSource(credentials)
  // A token source caches one token and renews it when necessary.
  const sourcesByAudience = new Map<string, () => Promise<string>>()
  return async ({ host }) => {
    const { checkGoogleHost, tokenFromAzureCli, tokenFromGcloud } = await import('./cloud-tokens.ts')
    if (method === 'gcloud') checkGoogleHost(host)
    const audience = method === 'az' ? host : ''
    const fetchToken = method === 'az' ? () => tokenFromAzureCli(host) : tokenFromGcloud
    const source = sourcesByAudience.get(audience) ?? tokenSource(credentials, fetchToken)
    sourcesByAudience.set(audience, source)
    return await source()
  }
}

function createKerberosCredentials(settings: KerberosSettings): SaslCredentials {
  return {
    mechanism: 'GSSAPI',
    async createContext({ host }) {
      const { createKerberosContext } = await import('./kerberos/kerberos.ts')
      return await createKerberosContext(settings, host)
    },
  }
}

function toSaslCredentials(credentials: SaslSettings): SaslCredentials {
  switch (credentials.mechanism) {
    case 'OAUTHBEARER':
      return { mechanism: 'OAUTHBEARER', token: createTokenProvider(credentials), extensions: credentials.extensions }
    case 'AWS_MSK_IAM':
      return createAwsCredentials(credentials)
    case 'GSSAPI':
      return createKerberosCredentials(credentials)
    default:
      return credentials
  }
}
