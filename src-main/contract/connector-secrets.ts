/** Stands for a secret in the settings of a connector, as in Kafka's own logs. */
export const hiddenSecret = '[hidden]'

const secretWord = /passw(or)?d|passphrase|secret|credential|jaas|authorization|user\.?info|connection\.?string/i
/** These words are common in other settings too, such as `key.converter` and `token.endpoint.url`. */
const secretEnd =
  /((^|[._-])(pass|pwd)|token|(api|access|private|account|shared|sas|ssl|keystore|encryption|license|auth)[._-]?key(\.?pem)?|keyfile)$/i
/** A password in an address or in a header: `jdbc:…?password=…`, `mongodb://user:…@host`. */
const secretInside =
  /:\/\/[^\s/@:]*:([^\s/]+)@|\b(?:password|pwd|secret|token|api[_-]?key|accountkey|sig)"?\s*[=:]\s*(?:"([^"]+)"|'([^']+)'|([^\s;&"']+))|\b(?:bearer|basic) ([\w+/=.~-]{8,})/gi
/** Only the place from which the worker reads the secret: `${file:/etc/db.properties:password}`. */
const reference = /\$\{[^}]*\}/g

export const hasSecretName = (name: string): boolean => secretWord.test(name) || secretEnd.test(name)

/** The passwords inside a longer value. */
export const secretsInside = (value: string): string[] =>
  [...value.replace(reference, '').matchAll(secretInside)].flatMap(match => match.slice(1).filter(Boolean))

/** `passwordNames` are the settings that the plugin itself declares to be passwords. */
export function isSecret(name: string, value: string, passwordNames: ReadonlySet<string>): boolean {
  if (/^(true|false|)$/.test(value.replace(reference, ''))) return false
  return passwordNames.has(name) || hasSecretName(name) || secretsInside(value).length > 0
}
