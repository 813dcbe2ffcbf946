// Decides which settings of a Kafka Connect connector are secret, so that they can be hidden. A setting is secret because of its name,
// such as `connection.password`, or because its value contains a secret, such as `mongodb://user:password@host`.

/** Replaces a secret in a connector's config, as in Kafka's own logs. */
export const hiddenSecret = '[hidden]'

/** Most keys are not secret, such as `message.key` and `routing.key`. A key is secret only if one of these words comes before it. */
const secretKeyKinds =
  'api|app|application|access|private|account|shared|sas|ssl|tls|keystore|encryption|decryption|license|auth|master|signing|hmac|aes|cipher|crypto|client|subscription|functions|secret'
/** Matches `apikey`, `access_key` and `encryption.data.keys`. */
const secretKey = `(?:${secretKeyKinds})[._-]?(?:data[._-]?)?keys?`

/** These words indicate a secret anywhere in a name. */
const secretWord = /passw(or)?d|pass\.?phrase|secret|credential|jaas|authorization|user\.?info|connection\.?string/i
/** These words indicate a secret only at the end of a name. Elsewhere they are common, as in `token.endpoint.url`. */
const secretLastWord = String.raw`(^|\.)(pass|pwd|pw|jwt|cookie)|token|${secretKey}|key\.?file`
/** The last word may be followed by a format, as in `private.key.pem`. */
const formatSuffix = String.raw`\.?(pem|base64|json|content|value)`
const secretEnd = new RegExp(`(${secretLastWord})(${formatSuffix})?$`, 'i')
/** A name with one of these endings only says where a secret is or how it is used, as in `basic.auth.credentials.source`. */
const aboutSecretEnd =
  /\.(source|class|provider|type|method|mode|mechanism|algorithm|encoding|location|path|file|dir|url|uri|endpoint|region|arn|name|username|fields?|columns?|enabled?|ms|seconds|length)$/i

/** A config provider reference, which only says where the worker reads the secret: `${file:/etc/db.properties:password}`. */
const providerReference = /\$\{[^{}:]*:[^{}]*\}/g

export function hasSecretName(name: string): boolean {
  // The alias in `transforms.maskPassword.field` is chosen by the user, so it says nothing about the setting.
  const withoutAlias = name.replace(/^(transforms|predicates)\.[^.]+\./, '')
  // `api_key`, `api-key` and `apiKey` all get a dot between their words.
  const dottedName = withoutAlias.replace(/[_-]|(?<=[a-z])(?=[A-Z])/g, '.')
  return (secretWord.test(dottedName) || secretEnd.test(dottedName)) && !aboutSecretEnd.test(dottedName)
}

/** The text that introduces a secret inside a value, such as `password=` or `"token": `. */
const secretLabel = String.raw`(?:passw(?:or)?d|passphrase|pwd|secret|token|${secretKey}|\b(?:pass|sig|signature|cookie))["']?\s*[=:]\s*`

/** Patterns for secrets inside a value. Their capture groups match the secret, which is SECRET in the examples. */
const quotedOrEmbedded = [
  // mongodb://user:SECRET@host, but not the port in sqlserver://host:1433;user=a@b or in http://host:80/a@b
  /:\/\/[^\s/@:]*:(?!\d+;\w+=)([^\s/]{1,1000}|(?!\d+[/?,])\S{1,1000})@/g,
  // jdbc:oracle:thin:user/SECRET@host, where the password may be in double quotes
  /jdbc:oracle:\w+:[^\s/@]+\/(?:"([^"]+)"|(\S{1,1000}))@/gi,
  // https://hooks.slack.com/services/SECRET
  /hooks\.slack\.com\/services\/(\S+)/g,
  // The content of a private key in PEM format
  /-----BEGIN [A-Z ]*PRIVATE KEY-----([^-]+)/g,
  // Bearer SECRET or Basic SECRET, but not an ordinary word, as in "basic authentication"
  /\b(?:[Bb]earer|[Bb]asic|BEARER|BASIC) (?![a-z]+(?:\s|$))([\w+/=.~-]{8,})/g,
  // Authorization: SECRET, with or without a scheme such as Bearer before the secret
  /authorization["']?\s*[=:]\s*["']?(?:[a-z-]+ +)?(?!(?:bearer|basic|token)\b)([^\s,;"']+)/gi,
  // password="SECRET" or password='SECRET'
  new RegExp(String.raw`${secretLabel}(?:"([^"]+)"|'([^']+)')`, 'gi'),
]
/** Matches password=SECRET, up to the next separator, unless the value is true, false or null. */
const unquoted = new RegExp(String.raw`${secretLabel}(?!(?:true|false|null)\b)([^\s;&"',][^\s;&"']*)`, 'gi')
/** Recognizes SQL. There, `token = 5` compares a column, so the unquoted pattern does not apply. */
const sqlQuery = /^\s*\(?(select|with|insert|update|merge|delete)\s/i

/** Returns the secrets inside a longer value, such as a URL or a list of HTTP headers. */
export function secretsInside(value: string): string[] {
  const text = value.replace(providerReference, '')
  const patterns = sqlQuery.test(text) ? quotedOrEmbedded : [...quotedOrEmbedded, unquoted]
  const found = patterns.flatMap(pattern => [...text.matchAll(pattern)].flatMap(match => match.slice(1).filter(Boolean)))
  // A comma may be part of the password, or begin the next header. Both readings are returned.
  return [...new Set(found.flatMap(secret => [secret, secret.split(',')[0] || secret]))]
}

/** Kafka's transformations `ReplaceField` and `Cast` take pairs of names, such as `token:string`. */
const fieldPairs = /^transforms\..+\.(renames|spec)$/
/** A URL without credentials or parameters, such as `mongodb://host:27017/shop`. */
const plainAddress = /^[\w+]+:\/\/[\w.:,/-]+$/

/** Whether a setting's value must be hidden. `passwordNames` are the settings that a plugin itself declares to be passwords. */
export function isSecret(name: string, value: string, passwordNames: ReadonlySet<string>): boolean {
  // Booleans and empty values are harmless, and so are references alone, including a pair such as `${file:…}:${file:…}`.
  if (/^(true|false|:|)$/.test(value.replace(providerReference, ''))) return false
  if (passwordNames.has(name)) return true
  const isListOfFieldPairs = fieldPairs.test(name) && /^[\w.:,\s]+$/.test(value)
  if (isListOfFieldPairs) return false
  if (/connection.?string$/i.test(name) && plainAddress.test(value)) return false
  return hasSecretName(name) || secretsInside(value).length > 0
}
