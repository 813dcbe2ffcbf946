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
  return { ...(tls === undefined ? {} : { tls }), ...(sasl === undefined ? {} : { sasl: credentialsOf(sasl) }) }
}

function awsCredentials(credentials: AwsCredentials): SaslCredentials {
  let signer: Promise<(host: string) => Promise<string>> | undefined
  return {
    mechanism: 'AWS_MSK_IAM',
    async payload({ host }) {
      signer ??= import('./aws-msk.ts').then(({ createMskSigner }) => createMskSigner(credentials))
      return await (await signer)(host)
    },
  }
}

/** Tokens from a cloud CLI depend on the broker's host: Azure's name it as their audience, and Google's may go to no other domain. */
function tokensByBroker(credentials: OauthCredentials): (endpoint: Endpoint) => Promise<string> {
  const { method } = credentials
  if (method !== 'az' && method !== 'gcloud') return tokenSource(credentials)
  const sources = new Map<string, () => Promise<string>>()
  return async ({ host }) => {
    const { checkGoogleHost, tokenFromAzureCli, tokenFromGcloud } = await import('./cloud-tokens.ts')
    if (method === 'gcloud') checkGoogleHost(host)
    const audience = method === 'az' ? host : ''
    const source =
      sources.get(audience) ?? tokenSource(credentials, method === 'az' ? () => tokenFromAzureCli(host) : tokenFromGcloud)
    sources.set(audience, source)
    return await source()
  }
}

function kerberosCredentials(settings: KerberosSettings): SaslCredentials {
  return {
    mechanism: 'GSSAPI',
    async createContext({ host }) {
      const { createKerberosContext } = await import('./kerberos/kerberos.ts')
      return await createKerberosContext(settings, host)
    },
  }
}

function credentialsOf(credentials: SaslSettings): SaslCredentials {
  switch (credentials.mechanism) {
    case 'OAUTHBEARER':
      return { mechanism: 'OAUTHBEARER', token: tokensByBroker(credentials), extensions: credentials.extensions }
    case 'AWS_MSK_IAM':
      return awsCredentials(credentials)
    case 'GSSAPI':
      return kerberosCredentials(credentials)
    default:
      return credentials
  }
}
