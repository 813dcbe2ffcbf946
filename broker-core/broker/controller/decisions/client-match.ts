// Validates the `match` config of a client metrics subscription (KIP-714), such as `client_id=billing.*,client_software_name=java`.

/** What the `match` setting of a client metrics subscription can select clients by. */
const clientAttributes = new Set([
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
])

/**
 * Matches constructs that JavaScript may not support: groups that start with `(?`, such as `(?i)`, and possessive quantifiers such as `*+`.
 * A Java pattern with one of them cannot be checked here, so it is accepted.
 */
const javaOnlyRegexSyntax = /\(\?|[+*?}]\+/

/** TEL-02 in docs/rules: returns the first invalid part of `<attribute>=<pattern>,…`; undefined when all are valid. */
export function findIllegalClientMatch(match: string): string | undefined {
  return match
    .split(',')
    .map(item => item.trim())
    .find(item => item !== '' && !isLegalMatchItem(item))
}

function isLegalMatchItem(item: string): boolean {
  const [attribute = '', pattern = '', ...extraParts] = item.split('=')
  if (!clientAttributes.has(attribute.trim()) || pattern === '' || extraParts.length > 0) return false
  return javaOnlyRegexSyntax.test(pattern) || isValidRegExp(pattern.trim())
}

function isValidRegExp(text: string): boolean {
  try {
    return new RegExp(text) instanceof RegExp
  } catch {
    return false
  }
}
