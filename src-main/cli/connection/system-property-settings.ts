// Applies the Java system properties in KAFKA_OPTS to a CLI command's authentication, so that scripts for Kafka's tools keep working.
// Example: KAFKA_OPTS="-Daws.profile=staging" selects the AWS profile for Amazon MSK.
import { type ConnectionSecurity, defaultKerberosSettings } from '../../contract/views/app.ts'
import type { ClientSecurity } from '../../connections/authentication/credentials.ts'
import type { CommandIo } from '../shell/io.ts'
import { systemProperties } from '../shell/java-compat.ts'

/** Applies `-Djava.security.krb5.conf` from KAFKA_OPTS, unless the settings name a file of their own. */
export function withKerberosConfig(security: ConnectionSecurity, io: CommandIo): ConnectionSecurity {
  if (security.mechanism !== 'GSSAPI') return security
  const kerberos = security.kerberos ?? defaultKerberosSettings
  const configFile = kerberos.configFile ?? systemProperties(io.environment).get('java.security.krb5.conf') ?? null
  return { ...security, kerberos: { ...kerberos, configFile } }
}

/**
 * Adds the `-Daws.…` options in KAFKA_OPTS to the default AWS credentials chain. Other kinds of authentication are returned unchanged.
 * The first source that exists wins: access keys in the environment, access keys in the options, a web identity token in the environment,
 * and the profile in the options. The default chain reads the environment itself.
 */
export async function withAwsProperties(
  security: ClientSecurity,
  io: CommandIo,
  warn: (warning: string) => void,
): Promise<ClientSecurity> {
  const { sasl } = security
  if (sasl?.mechanism !== 'AWS_MSK_IAM' || sasl.credentials !== 'default') return security
  // A profile that the client's settings name takes precedence over all options.
  if (sasl.profile !== null) {
    await warnIfProfileIsMissing(sasl.profile, warn)
    return security
  }
  const java = systemProperties(io.environment)
  if (io.environment('AWS_ACCESS_KEY_ID')) return security

  const accessKeyId = java.get('aws.accessKeyId')
  const secretAccessKey = java.get('aws.secretAccessKey') ?? java.get('aws.secretKey')
  if (accessKeyId && secretAccessKey) {
    const sessionToken = java.get('aws.sessionToken') ?? null
    return { ...security, sasl: { ...sasl, credentials: 'keys', accessKeyId, secretAccessKey, sessionToken } }
  }
  if (io.environment('AWS_WEB_IDENTITY_TOKEN_FILE')) return security

  const profile = java.get('aws.profile')
  return profile ? { ...security, sasl: { ...sasl, credentials: 'profile', profile } } : security
}

async function warnIfProfileIsMissing(profile: string, warn: (warning: string) => void): Promise<void> {
  const { readProfiles } = await import('../../connections/authentication/aws-keys.ts')
  if (!(profile in (await readProfiles(process.env))))
    warn(`there is no AWS profile ${profile}, so the next source of the default credentials chain is used.`)
}
