// Interprets the `sasl.oauthbearer.assertion.…` options of a pasted client configuration. An assertion is a signed JWT that the client
// exchanges for a token. It is either read from a file, or created with a private key.
// The pasted options are in `draft.oauthOptions`. The results are written into the draft, which collects the values for the connection
// form, and errors are added to `draft.problems`.
import { toFailure } from '../../../base/failures.ts'
import { type AssertionSettings, defaultAssertionSettings } from '../../../contract/views/app.ts'
import { decryptPemKey } from '../../key-store.ts'
import type { RecognizedSettings } from '../connection-draft.ts'

export const assertionOptionPrefix = 'sasl.oauthbearer.assertion.'

/** As in Kafka, an assertion file takes precedence over a private key, and either takes precedence over a client secret. */
export async function resolveOauthAssertion({
  oauth,
  secrets,
  oauthOptions: options,
  problems,
}: RecognizedSettings): Promise<void> {
  const getOption = (name: string) => options.get(`${assertionOptionPrefix}${name}`)
  const file = getOption('file') ?? getOption('private.key.file')
  const keyPem = getOption('private.key.pem')
  const passphrase = getOption('private.key.passphrase')
  const isJwtBearerGrant = /jwt.?bearer/i.test(findGrantType(options))
  if (file === undefined && keyPem === undefined) {
    if (isJwtBearerGrant)
      problems.push(`The jwt-bearer grant needs ${assertionOptionPrefix}private.key.file or ${assertionOptionPrefix}file.`)
    return
  }
  oauth.method = isJwtBearerGrant ? 'jwt-bearer' : 'client-assertion'
  oauth.file = file
  oauth.assertion = readAssertionSettings(getOption, problems)
  try {
    // Without a file, the secret is the private key itself. With a file, it is the passphrase of the private key, if there is one.
    const secret = file === undefined ? await decryptPemKey(keyPem ?? '', passphrase ?? null) : passphrase
    if (secret !== undefined) secrets.oauthSecret = secret
  } catch (error) {
    problems.push(`${assertionOptionPrefix}private.key.pem cannot be read: ${toFailure(error).message}.`)
  }
}

/** librdkafka names the grant in an option of its own. The Java client names a class, such as `JwtBearerJwtRetriever`. */
const findGrantType = (options: ReadonlyMap<string, string>): string =>
  options.get('sasl.oauthbearer.grant.type') ?? options.get('sasl.oauthbearer.jwt.retriever.class') ?? ''

function readAssertionSettings(getOption: (name: string) => string | undefined, problems: string[]): AssertionSettings {
  const readSeconds = (name: string, fallback: number): number => {
    const value = getOption(name) ?? String(fallback)
    if (/^\d{1,10}$/.test(value)) return Number(value)
    problems.push(`${assertionOptionPrefix}${name} must be a number of seconds, not ${value}.`)
    return fallback
  }
  const algorithm = getOption('algorithm')?.toUpperCase() ?? 'RS256'
  if (algorithm !== 'RS256' && algorithm !== 'ES256')
    problems.push(`${assertionOptionPrefix}algorithm must be RS256 or ES256, not ${algorithm}.`)
  return {
    algorithm: algorithm === 'ES256' ? algorithm : 'RS256',
    issuer: getOption('claim.iss') ?? null,
    subject: getOption('claim.sub') ?? null,
    audience: getOption('claim.aud') ?? null,
    lifetimeSeconds: readSeconds('claim.exp.seconds', defaultAssertionSettings.lifetimeSeconds),
    notBeforeSeconds: readSeconds('claim.nbf.seconds', defaultAssertionSettings.notBeforeSeconds),
    includesId: getOption('claim.jti.include')?.toLowerCase() === 'true',
    templateFile: getOption('template.file') ?? getOption('jwt.template.file') ?? null,
  }
}
