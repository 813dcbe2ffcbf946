// Applies the JAAS login module of a pasted client configuration to the *draft*, which collects the values for the connection form. Each
// supported module has a handler, which returns an error message, or undefined on success.
// Example: `PlainLoginModule required username="alice" password="s3cret";` sets the user and the password, and also the mechanism
// PLAIN unless one is already set.
import type { RecognizedSettings } from '../connection-draft.ts'
import type { LoginModule } from '../../../../broker-core/kafka/model/jaas.ts'
import { isWithoutEffect } from '../ignored-settings.ts'
import { applyKerberosModule } from './kerberos-settings.ts'
import { oauthSettings } from './oauth-settings.ts'

type LoginModuleHandler = (jaas: LoginModule, draft: RecognizedSettings) => string | undefined

const createPasswordHandler =
  (defaultMechanism: 'PLAIN' | 'SCRAM-SHA-512'): LoginModuleHandler =>
  ({ options }, { security, secrets }) => {
    const { username, password } = options
    if (username === undefined) return 'sasl.jaas.config has no username.'
    if (options['tokenauth']?.toLowerCase() === 'true') return 'sasl.jaas.config uses a delegation token, which is not supported.'
    security.username = username
    if (password !== undefined) secrets.password = password
    security.mechanism ??= defaultMechanism
    return undefined
  }

const applyOauthModule: LoginModuleHandler = ({ options }, draft) => {
  const { security, secrets, oauth } = draft
  for (const [name, value] of Object.entries(options)) storeOauthModuleOption(name, value, draft)
  const { clientId, clientSecret, scope } = options
  if (clientId !== undefined) security.username = clientId
  if (clientSecret !== undefined) secrets.password = clientSecret
  if (scope !== undefined) oauth.scope = scope
  security.mechanism ??= 'OAUTHBEARER'

  const optionNames = Object.keys(options)
  // Amazon's callback handler for OAUTHBEARER reads its options from this module.
  if (optionNames.some(name => /^aws(Profile|Role)/.test(name))) return applyAwsOptions(options, draft)
  const isUnsecured = optionNames.some(name => name.startsWith('unsecuredLogin'))
  return isUnsecured ? 'sasl.jaas.config creates an unsigned token itself. Enter a command that prints one instead.' : undefined
}

/**
 * A SASL extension, such as `extension_logicalCluster`, is applied at once. The options of Strimzi's OAuth library (`oauth.…`), of Azure
 * and of the trust store depend on each other. They are only collected in `oauthOptions`, which is evaluated after all settings are read.
 */
function storeOauthModuleOption(name: string, value: string, { oauth, oauthOptions }: RecognizedSettings): void {
  const extension = /^(?:extension_|oauth\.sasl\.extension\.)(?<extension>.*)$/.exec(name)?.groups?.['extension']
  if (extension !== undefined) {
    oauth.extensions = { ...oauth.extensions, [extension]: value }
    return
  }
  if (value === '') return
  if (/^(oauth|azure)\./.test(name)) oauthOptions.set(name.replaceAll('-', '.'), value)
  // A trust store in this module is that of the token endpoint, so it is stored under Strimzi's name for that.
  else if (name.startsWith('ssl.truststore.')) oauthOptions.set(`oauth.${name}`, value)
}

const applyAwsModule: LoginModuleHandler = ({ options }, draft) => {
  draft.security.mechanism = 'AWS_MSK_IAM'
  return applyAwsOptions(options, draft)
}

function applyAwsOptions(options: LoginModule['options'], { aws }: RecognizedSettings): string | undefined {
  const { awsProfileName, awsRoleArn, awsAddDefaultProviders } = options
  const usesOnlyProfile = awsProfileName !== undefined && awsAddDefaultProviders?.toLowerCase() === 'false'
  aws.credentials = usesOnlyProfile ? 'profile' : 'default'
  if (awsProfileName !== undefined) aws.profile = awsProfileName
  return awsRoleArn === undefined
    ? undefined
    : `sasl.jaas.config assumes the role ${awsRoleArn}. Create a profile with this role_arn in ~/.aws/config and enter its name.`
}

/** The handlers by the class name of their module. */
export const loginModuleHandlers: Readonly<Record<string, LoginModuleHandler>> = {
  PlainLoginModule: createPasswordHandler('PLAIN'),
  ScramLoginModule: createPasswordHandler('SCRAM-SHA-512'),
  OAuthBearerLoginModule: applyOauthModule,
  IAMLoginModule: applyAwsModule,
  Krb5LoginModule: applyKerberosModule,
}

/** The JAAS options that the handlers of the login modules apply or reject. */
const handledOptions = [
  /^(username|password|tokenauth|clientId|clientSecret|scope|serviceName|principal|keyTab|ticketCache|useKeyTab|useTicketCache)$/,
  /^(extension_|oauth\.sasl\.extension\.|unsecuredLogin|azure\.|awsRole|awsProfileName$|awsAddDefaultProviders$)/,
  /^ssl\.truststore\.(location|password|certificates|type)$/,
]
/**
 * The JAAS options that can safely be ignored: those for logging, retries, ticket renewal and prompts, those that only a broker reads, and
 * the STS region. That region only matters together with `awsRoleArn`, which is rejected.
 */
const harmlessOptions =
  /^(debug|awsDebugCreds|awsMaxRetries|awsMaxBackOffTimeMs|awsStsRegion|renewTGT|renewTicket|refreshKrb5Config|doNotPrompt|storeKey|client|user_.*)$/

/** False for an option that may change the login, but that no handler considers. */
export function isKnownJaasOption(name: string): boolean {
  if ([...handledOptions, harmlessOptions].some(names => names.test(name))) return true
  const isOauthSetting = Object.hasOwn(oauthSettings, name.replaceAll('-', '.'))
  // A pasted setting may have an application's prefix, as in `app.kafka.acks`, so `isWithoutEffect` needs the name both with and without
  // it. A JAAS option has no prefix, so both are the same.
  const nameWithoutPrefix = name
  return isOauthSetting || isWithoutEffect(name, nameWithoutPrefix)
}
