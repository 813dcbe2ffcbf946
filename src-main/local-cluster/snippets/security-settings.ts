// Translates a connection's TLS and SASL settings into client configuration for the code snippets, for Java and for librdkafka.
import { shellText } from '../../shared/text/shell-text.ts'
import { type ConnectionSecurity, defaultKerberosSettings, type KerberosSettings } from '../../contract/views/app.ts'

/** The cluster that the snippets connect to. */
export interface SnippetTarget {
  readonly bootstrap: string
  readonly security: ConnectionSecurity | null
  /** The real password, for code that goes straight to the clipboard. Default: a placeholder. */
  readonly password?: string
  /** The path of the CA certificates. Default: a file in the working directory. */
  readonly caFile?: string
}

/** Placeholders for secrets, which snippets on the screen never contain. The user replaces them. */
export const passwordPlaceholder = 'YOUR_PASSWORD'
export const tokenPlaceholder = 'YOUR_TOKEN'
/** Files that the user has to create from the certificates and keys of the connection. `both` has the client's certificate and key. */
export const securityFiles = { ca: 'ca.pem', certificate: 'client.crt', key: 'client.key', both: 'client.pem' } as const

const securityPackage = 'org.apache.kafka.common.security'

export type SnippetSetting = readonly [name: string, value: string]

export const usesTls = (security: ConnectionSecurity | null): security is ConnectionSecurity =>
  security !== null && (security.protocol === 'tls' || security.protocol === 'sasl-tls')
export const usesSasl = (security: ConnectionSecurity | null): security is ConnectionSecurity =>
  security !== null && (security.protocol === 'sasl-plaintext' || security.protocol === 'sasl-tls')

const protocolNames = { plaintext: 'PLAINTEXT', tls: 'SSL', 'sasl-plaintext': 'SASL_PLAINTEXT', 'sasl-tls': 'SASL_SSL' } as const

/** Settings for Java clients. None for a plain-text connection. */
export function javaSettings({
  caFile = securityFiles.ca,
  password = passwordPlaceholder,
  security,
}: SnippetTarget): SnippetSetting[] {
  if (security === null || security.protocol === 'plaintext') return []
  const settings: SnippetSetting[] = [['security.protocol', protocolNames[security.protocol]]]
  if (usesSasl(security)) {
    settings.push(['sasl.mechanism', security.mechanism ?? 'PLAIN'], ...javaSaslSettings(security, password))
  }
  if (!usesTls(security)) return settings
  if (security.caPem !== null) settings.push(['ssl.truststore.type', 'PEM'], ['ssl.truststore.location', caFile])
  if (security.certificatePem !== null) settings.push(['ssl.keystore.type', 'PEM'], ['ssl.keystore.location', securityFiles.both])
  if (!security.verify) settings.push(['ssl.endpoint.identification.algorithm', ''])
  return settings
}

const quoteForJaas = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`

function javaSaslSettings(security: ConnectionSecurity, password: string): SnippetSetting[] {
  const { mechanism, username, kerberos } = security
  if (mechanism === 'GSSAPI') return javaKerberosSettings(kerberos ?? defaultKerberosSettings)
  if (mechanism === 'AWS_MSK_IAM') return javaAwsSettings(security)
  if (mechanism === 'OAUTHBEARER') return javaOauthSettings(security, password)
  const loginModule = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule'
  const credentials = `username=${quoteForJaas(username ?? '')} password=${quoteForJaas(password)}`
  return [['sasl.jaas.config', `${securityPackage}.${loginModule} required ${credentials};`]]
}

function javaKerberosSettings({ serviceName, principal, keytab, ticketCache }: KerberosSettings): SnippetSetting[] {
  const options = [
    keytab === null ? 'useTicketCache=true' : `useKeyTab=true storeKey=true keyTab=${quoteForJaas(keytab)}`,
    ...(keytab === null && ticketCache !== null ? [`ticketCache=${quoteForJaas(ticketCache)}`] : []),
    ...(principal === null ? [] : [`principal=${quoteForJaas(principal)}`]),
  ]
  return [
    ['sasl.kerberos.service.name', serviceName],
    ['sasl.jaas.config', `com.sun.security.auth.module.Krb5LoginModule required ${options.join(' ')};`],
  ]
}

function javaAwsSettings({ aws }: ConnectionSecurity): SnippetSetting[] {
  const profile = aws?.credentials === 'profile' && aws.profile !== null ? ` awsProfileName=${quoteForJaas(aws.profile)}` : ''
  return [
    ['sasl.jaas.config', `software.amazon.msk.auth.iam.IAMLoginModule required${profile};`],
    ['sasl.client.callback.handler.class', 'software.amazon.msk.auth.iam.IAMClientCallbackHandler'],
  ]
}

/** With OAuth, the connection's user name is the client id, and its password is the client secret. */
function javaOauthSettings({ username, oauth }: ConnectionSecurity, clientSecret: string): SnippetSetting[] {
  const options = [
    `clientId=${quoteForJaas(username ?? '')} clientSecret=${quoteForJaas(clientSecret)}`,
    ...(oauth?.scope ? [`scope=${quoteForJaas(oauth.scope)}`] : []),
    ...Object.entries(oauth?.extensions ?? {}).map(([name, value]) => `extension_${name}=${quoteForJaas(value)}`),
  ]
  return [
    ['sasl.oauthbearer.token.endpoint.url', oauth?.tokenUrl ?? ''],
    ['sasl.login.callback.handler.class', `${securityPackage}.oauthbearer.OAuthBearerLoginCallbackHandler`],
    ['sasl.jaas.config', `${securityPackage}.oauthbearer.OAuthBearerLoginModule required ${options.join(' ')};`],
  ]
}

/** Settings for librdkafka and clients based on it: kcat, Python, .NET. */
export function librdkafkaSettings({
  caFile = securityFiles.ca,
  password = passwordPlaceholder,
  security,
}: SnippetTarget): SnippetSetting[] {
  if (security === null || security.protocol === 'plaintext') return []
  const settings: SnippetSetting[] = [['security.protocol', protocolNames[security.protocol]]]
  if (usesSasl(security))
    settings.push(['sasl.mechanisms', security.mechanism ?? 'PLAIN'], ...librdkafkaSaslSettings(security, password))
  if (!usesTls(security)) return settings
  if (security.caPem !== null) settings.push(['ssl.ca.location', caFile])
  if (security.certificatePem !== null)
    settings.push(['ssl.certificate.location', securityFiles.certificate], ['ssl.key.location', securityFiles.key])
  if (!security.verify) settings.push(['enable.ssl.certificate.verification', 'false'])
  return settings
}

function librdkafkaSaslSettings(
  { mechanism, username, oauth, kerberos }: ConnectionSecurity,
  password: string,
): SnippetSetting[] {
  if (mechanism === 'GSSAPI') return librdkafkaKerberosSettings(kerberos ?? defaultKerberosSettings)
  if (mechanism !== 'OAUTHBEARER')
    return [
      ['sasl.username', username ?? ''],
      ['sasl.password', password],
    ]
  const extensions = Object.entries(oauth?.extensions ?? {}).map(([name, value]) => `${name}=${value}`)
  return [
    ['sasl.oauthbearer.method', 'oidc'],
    ['sasl.oauthbearer.token.endpoint.url', oauth?.tokenUrl ?? ''],
    ['sasl.oauthbearer.client.id', username ?? ''],
    ['sasl.oauthbearer.client.secret', password],
    ...(oauth?.scope ? [['sasl.oauthbearer.scope', oauth.scope] as const] : []),
    ...(extensions.length === 0 ? [] : [['sasl.oauthbearer.extensions', extensions.join(',')] as const]),
  ]
}

const librdkafkaKerberosSettings = ({ serviceName, principal, keytab }: KerberosSettings): SnippetSetting[] => [
  ['sasl.kerberos.service.name', serviceName],
  ...(keytab === null ? [] : [['sasl.kerberos.keytab', keytab] as const]),
  ...(principal === null ? [] : [['sasl.kerberos.principal', principal] as const]),
]

/** Whether the snippets can request OAuth tokens themselves. For that, they need a client secret and the URL of a token endpoint. */
export function requestsToken({ oauth }: ConnectionSecurity): boolean {
  // A client secret is the default method, so `method` is only set for the others.
  const usesClientSecret = oauth?.method === undefined
  return usesClientSecret && oauth?.tokenUrl?.startsWith('http') === true
}

/** What the user has to fill in before the snippet works; null if nothing. */
export function securityNote(security: ConnectionSecurity | null): string | null {
  const notes = [
    ...(usesSasl(security) ? saslNotes(security) : []),
    ...(usesTls(security) && security.caPem !== null ? [`${securityFiles.ca} holds the certificate authorities`] : []),
    ...(usesTls(security) && security.certificatePem !== null
      ? [`${securityFiles.certificate} and ${securityFiles.key} the client’s certificate and key (${securityFiles.both} both)`]
      : []),
  ]
  return notes.length === 0 ? null : `${notes.join('; ')}.`
}

function saslNotes(security: ConnectionSecurity): string[] {
  const { mechanism, username, kerberos } = security
  if (mechanism === 'GSSAPI') return kerberosNotes(kerberos ?? defaultKerberosSettings)
  if (mechanism === 'AWS_MSK_IAM') return ['Java clients need the library software.amazon.msk:aws-msk-iam-auth']
  if (mechanism !== 'OAUTHBEARER') return [`${passwordPlaceholder} is the password of ${username ?? 'the user'}`]
  return requestsToken(security)
    ? [
        `${passwordPlaceholder} is the secret of the client ${username ?? ''}`,
        `${tokenPlaceholder} is a token, for clients that do not ask for one`,
        'Java clients of Kafka 4 start with -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=URL of the token endpoint',
      ]
    : [`${tokenPlaceholder} is a token for the cluster`]
}

const kerberosNotes = ({ keytab, ticketCache, configFile }: KerberosSettings): string[] => [
  ...(keytab === null ? [`Run kinit first${ticketCache === null ? '' : `, and set KRB5CCNAME=${shellText(ticketCache)}`}`] : []),
  ...(configFile === null ? [] : [`Set KRB5_CONFIG=${shellText(configFile)}, or -Djava.security.krb5.conf for Java`]),
  'librdkafka must be built with GSSAPI support',
]
