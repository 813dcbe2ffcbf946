/** Replaces a secret in a connector's config, as in Kafka's own logs. */
export const hiddenSecret = '[hidden]'

/** The kinds of key that are secret. Most are not: `message.key`, `partition.key`, `routing.key`. */
const secretKey =
  '(?:api|app|application|access|private|account|shared|sas|ssl|tls|keystore|encryption|decryption|license|auth|master|signing|hmac|aes|cipher|crypto|client|subscription|functions|secret)[._-]?(?:data[._-]?)?keys?'

const secretWord = /passw(or)?d|pass\.?phrase|secret|credential|jaas|authorization|user\.?info|connection\.?string/i
/** These words are common in other settings too, such as `key.converter` and `token.endpoint.url`. */
const secretEnd = new RegExp(
  String.raw`((^|\.)(pass|pwd|pw|jwt|cookie)|token|${secretKey}|key\.?file)(\.?(pem|base64|json|content|value))?$`,
  'i',
)
/** A setting that says where a secret is or how it is used: `basic.auth.credentials.source`, `credentials.provider.class`. */
const aboutSecretEnd =
  /\.(source|class|provider|type|method|mode|mechanism|algorithm|encoding|location|path|file|dir|url|uri|endpoint|region|arn|name|username|fields?|columns?|enabled?|ms|seconds|length)$/i

/** A config provider reference, which only says where the worker reads the secret: `${file:/etc/db.properties:password}`. */
const reference = /\$\{[^{}:]*:[^{}]*\}/g

export function hasSecretName(name: string): boolean {
  // The user chooses the alias of a transformation, such as `maskPassword`.
  const own = name.replace(/^(transforms|predicates)\.[^.]+\./, '').replace(/[_-]|(?<=[a-z])(?=[A-Z])/g, '.')
  return (secretWord.test(own) || secretEnd.test(own)) && !aboutSecretEnd.test(own)
}

const label = String.raw`(?:passw(?:or)?d|passphrase|pwd|secret|token|${secretKey}|\b(?:pass|sig|signature|cookie))["']?\s*[=:]\s*`

/** In each pattern, the groups are the secret. */
const quotedOrEmbedded = [
  // mongodb://user:…@host, but not the port in sqlserver://host:1433;user=a@b or in http://host:80/a@b
  /:\/\/[^\s/@:]*:(?!\d+;\w+=)([^\s/]{1,1000}|(?!\d+[/?,])\S{1,1000})@/g,
  /jdbc:oracle:\w+:[^\s/@]+\/(?:"([^"]+)"|(\S{1,1000}))@/gi,
  /hooks\.slack\.com\/services\/(\S+)/g,
  /-----BEGIN [A-Z ]*PRIVATE KEY-----([^-]+)/g,
  /\b(?:[Bb]earer|[Bb]asic|BEARER|BASIC) (?![a-z]+(?:\s|$))([\w+/=.~-]{8,})/g,
  /authorization["']?\s*[=:]\s*["']?(?:[a-z-]+ +)?(?!(?:bearer|basic|token)\b)([^\s,;"']+)/gi,
  new RegExp(String.raw`${label}(?:"([^"]+)"|'([^']+)')`, 'gi'),
]
const unquoted = new RegExp(String.raw`${label}(?!(?:true|false|null)\b)([^\s;&"',][^\s;&"']*)`, 'gi')
/** In a query, `token = 5` compares a column. */
const query = /^\s*\(?(select|with|insert|update|merge|delete)\s/i

/** The passwords inside a longer value, such as an address or a list of headers. */
export function secretsInside(value: string): string[] {
  const text = value.replace(reference, '')
  const patterns = query.test(text) ? quotedOrEmbedded : [...quotedOrEmbedded, unquoted]
  const found = patterns.flatMap(pattern => [...text.matchAll(pattern)].flatMap(match => match.slice(1).filter(Boolean)))
  // A comma may be part of the password, or begin the next header.
  return [...new Set(found.flatMap(secret => [secret, secret.split(',')[0] || secret]))]
}

/** Kafka's transformations `ReplaceField` and `Cast` take pairs of names, such as `token:string`. */
const fieldPairs = /^transforms\..+\.(renames|spec)$/
const plainAddress = /^[\w+]+:\/\/[\w.:,/-]+$/

/** `passwordNames` are the settings that a plugin itself declares to be passwords. */
export function isSecret(name: string, value: string, passwordNames: ReadonlySet<string>): boolean {
  if (/^(true|false|:|)$/.test(value.replace(reference, ''))) return false
  if (passwordNames.has(name)) return true
  if (fieldPairs.test(name) && /^[\w.:,\s]+$/.test(value)) return false
  if (/connection.?string$/i.test(name) && plainAddress.test(value)) return false
  return hasSecretName(name) || secretsInside(value).length > 0
}
